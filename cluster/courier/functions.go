package courier

import (
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/invocation"
	eventtarget "holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/sns"
)

// How long a decision is reused although no policy has changed, for policies that depend on the time. A denial lasts
// longer, because a timer revisits every blocked lane, and there can be a million.
const (
	allowedFor = time.Second
	deniedFor  = time.Minute
)

// callee is the function that a lane invokes.
type callee struct {
	invocation.Function
	from eventtarget.Invoker

	denied       bool
	decidedUntil sns.Time
	identities   *iam.State // with which denied was decided
}

// functions indexes the lanes that invoke functions, so that a change revisits only the lanes that it concerns.
type functions struct {
	authorizer invocation.Authorizer
	directory  *invocation.Directory
	identities *iam.State
	lanes      map[function.Key]map[*lane]struct{}
	awaitRole  map[*lane]struct{} // lanes whose role is denied
}

func (fs *functions) add(l *lane) {
	key := l.callee.Key()
	if fs.lanes[key] == nil {
		fs.lanes[key] = map[*lane]struct{}{}
	}
	fs.lanes[key][l] = struct{}{}
}

func (fs *functions) remove(l *lane) {
	if l.callee == nil {
		return
	}
	key := l.callee.Key()
	if delete(fs.lanes[key], l); len(fs.lanes[key]) == 0 {
		delete(fs.lanes, key)
	}
	delete(fs.awaitRole, l)
	l.callee = nil
}

// followDefinitions rebinds the lanes whose settings or function have changed, and revisits those that a change of
// their role may have allowed.
func (d *dispatcher) followDefinitions(v *view) {
	fs := &d.functions
	before, now := fs.directory, invocation.DirectoryOf(v.View)
	fs.directory = now
	var changed []*lane
	switch a, b := &before.Settings, &now.Settings; {
	case a.Delivery != b.Delivery || a.Access != b.Access || a.Account != b.Account || a.Version != b.Version:
		for _, l := range d.lanes {
			changed = append(changed, l)
		}
	case !now.Created.Same(before.Created):
		for key, lanes := range fs.lanes {
			if now.Created.Find(key) == before.Created.Find(key) {
				continue
			}
			for l := range lanes {
				changed = append(changed, l)
			}
		}
	}
	for _, l := range changed {
		if o := v.Topics().Outbox(l.key); o != nil {
			d.bind(v, l, o)
			d.timers.Note(l, v.now)
		}
	}
	if fs.identities != v.Identities() {
		fs.identities = v.Identities()
		for l := range fs.awaitRole {
			d.timers.Note(l, v.now)
		}
	}
}

// isOutdated reports whether a lane must be bound again, because an update of its target has changed the function or
// the role.
func (l *lane) isOutdated(v *view, o *sns.Outbox) bool {
	if _, address := o.Endpoint(); address != l.address || l.callee == nil {
		return address != l.address
	}
	from, _ := v.Topics().Invoker(v.scope, l.key)
	return from != l.callee.from
}

// blockedUntil returns when to check again if a lane may not invoke its function, or else 0. Its jobs then wait without
// attempts, so they keep their retries and are still due when the function allows them.
func (fs *functions) blockedUntil(v *view, l *lane) sns.Time {
	c := l.callee
	switch {
	case c == nil || !c.HasURL(): // the attempt reports a missing URL
		return 0
	case c.Held():
		return v.now.Add(deniedFor)
	case !fs.directory.Enforced():
		return 0
	}
	if v.now >= c.decidedUntil || c.from.RoleARN != "" && c.identities != fs.identities {
		c.denied, c.identities = fs.authorizer.Invoke(v.View, v.now, c.from, &c.Function).Denied(), fs.identities
		c.decidedUntil = v.now.Add(allowedFor)
		if delete(fs.awaitRole, l); c.denied {
			c.decidedUntil = v.now.Add(deniedFor)
		}
		if c.denied && c.from.RoleARN != "" {
			fs.awaitRole[l] = struct{}{}
		}
	}
	if c.denied {
		return c.decidedUntil
	}
	return 0
}
