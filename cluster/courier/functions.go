package courier

import (
	"maps"
	"slices"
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

	blocked      sns.Verdict // sns.Denied or sns.Throttled if the function may not be invoked; otherwise 0
	decidedUntil sns.Time
	roleRevision uint64 // with which blocked was decided
}

// deniedRole holds the lanes that were denied at one revision of their role.
type deniedRole struct {
	revision uint64
	lanes    map[*lane]struct{}
}

// roleRevision returns 0 if the role does not exist.
func roleRevision(identities *iam.State, arn string) uint64 {
	if r := identities.RoleByARN(arn); r != nil {
		return r.Revision
	}
	return 0
}

// functions indexes the lanes that invoke functions, so that a change revisits only the lanes that it concerns.
type functions struct {
	authorizer invocation.Authorizer
	directory  *invocation.Directory
	identities uint64 // the revision up to which changes of roles have been followed
	lanes      map[function.Key]map[*lane]struct{}
	awaitRole  map[string]*deniedRole // by ARN
}

func (fs *functions) add(l *lane) {
	for _, key := range l.callee.Candidates {
		if fs.lanes[key] == nil {
			fs.lanes[key] = map[*lane]struct{}{}
		}
		fs.lanes[key][l] = struct{}{}
	}
}

func (fs *functions) remove(l *lane) {
	if l.callee == nil {
		return
	}
	for _, key := range l.callee.Candidates {
		if delete(fs.lanes[key], l); len(fs.lanes[key]) == 0 {
			delete(fs.lanes, key)
		}
	}
	fs.stopAwaiting(l)
	l.callee = nil
}

func (fs *functions) await(l *lane) {
	arn := l.callee.from.RoleARN
	if fs.awaitRole[arn] == nil {
		fs.awaitRole[arn] = &deniedRole{l.callee.roleRevision, map[*lane]struct{}{}}
	}
	fs.awaitRole[arn].lanes[l] = struct{}{}
}

func (fs *functions) stopAwaiting(l *lane) {
	arn := l.callee.from.RoleARN
	if role := fs.awaitRole[arn]; role != nil {
		if delete(role.lanes, l); len(role.lanes) == 0 {
			delete(fs.awaitRole, arn)
		}
	}
}

// followRoles removes and returns the denied lanes whose role has changed.
func (fs *functions) followRoles(identities *iam.State) (changed []*lane) {
	if fs.identities == identities.Revision() {
		return nil
	}
	fs.identities = identities.Revision()
	for arn, role := range fs.awaitRole {
		if role.revision != roleRevision(identities, arn) {
			changed = slices.AppendSeq(changed, maps.Keys(role.lanes))
			delete(fs.awaitRole, arn)
		}
	}
	return changed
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
	for _, l := range fs.followRoles(v.Identities()) {
		d.timers.Note(l, v.now)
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
	case c == nil:
		return 0
	case c.Throttled():
		c.blocked = sns.Throttled
		return v.now.Add(deniedFor)
	case !c.HasURL() || !fs.directory.Enforced(): // the attempt reports a missing URL
		return 0
	}
	if revision := roleRevision(v.Identities(), c.from.RoleARN); v.now >= c.decidedUntil || revision != c.roleRevision {
		c.blocked, c.decidedUntil, c.roleRevision = 0, v.now.Add(allowedFor), revision
		if fs.authorizer.Invoke(v.View, v.now, c.from, &c.Function).Denied() {
			c.blocked, c.decidedUntil = sns.Denied, v.now.Add(deniedFor)
		}
		if fs.stopAwaiting(l); c.blocked != 0 && c.from.RoleARN != "" {
			fs.await(l)
		}
	}
	if c.blocked != 0 {
		return c.decidedUntil
	}
	return 0
}
