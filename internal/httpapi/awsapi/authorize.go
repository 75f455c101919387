package awsapi

import (
	"slices"

	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// decision is how far an attempt at a request has come with its permissions.
type decision struct {
	tags    []policy.Tag // that it sets
	tagKeys []string     // that it sets or removes

	listKey    string // a condition key of its service that has several values
	listValues []string
	entry      policy.Facts // of the entry of a batch that is being decided

	allowed, denied bool // something was
	byToken         bool // it is a link, which no policy is asked about
	timed           bool // a policy has looked at the clock
	sent            bool // the broker was given the premises
}

// beginDecision makes the caller the first premise.
func (r *Request) beginDecision() {
	r.decision = decision{}
	p := &r.guard.Premises
	*p = raftfsm.Premises{Enforced: r.Enforced(), Resources: p.Resources[:0]}
	if user := r.Caller.User; user != nil {
		p.KeyID, p.Revision = r.Caller.keyID, user.Revision
	}
}

// Authorize denies a caller who may not do the action to a resource of its own account that
// has no policy. Facts, which may be nil, adds condition keys to those of the request.
func (r *Request) Authorize(action string, resource *policy.Resource, facts func(policy.Facts) policy.Facts) error {
	q := r.query(action, resource)
	if facts != nil {
		q.Facts = facts(q.Facts)
	}
	return r.conclude(policy.Decide(q), action, resource.ARN)
}

// AllowByToken lets the request send commands without a policy's decision, because a secret in it is its proof.
func (r *Request) AllowByToken() { r.decision.byToken = true }

// Allowed reports whether a policy has allowed the request something.
func (r *Request) Allowed() bool { return r.decision.allowed }

// Resource is the first one that was given to AuthorizeResource; zero if there is none.
func (r *Request) Resource() raftfsm.ResourceKey {
	if resources := r.guard.Premises.Resources; len(resources) > 0 {
		return resources[0].Key
	}
	return raftfsm.ResourceKey{}
}

// AuthorizeResource decides about a resource that may have a policy, and makes it a premise. Entitled is that of
// policy.Query.
func (r *Request) AuthorizeResource(action string, key raftfsm.ResourceKey, entitled bool) error {
	resource := r.server.broker.Resource(key)
	q := r.query(action, resource.Parsed())
	q.Entitled = entitled
	var v policy.Verdict
	if resource.Exists {
		v = r.server.verdicts.Decide(q)
	} else {
		v = policy.Decide(q) // made-up names shall not push out the verdicts of others
	}
	if p, seen := &r.guard.Premises, resource.Premise(v.ReadTags); !slices.Contains(p.Resources, seen) {
		p.Resources = append(p.Resources, seen)
	}
	return r.conclude(v, action, q.Resource.ARN)
}

// anonymous is the identity of who has not signed.
var anonymous = new(policy.Identity)

func (r *Request) query(action string, resource *policy.Resource) policy.Query {
	q := policy.Query{Caller: anonymous, Action: action, Resource: resource, Facts: requestFacts{r}}
	switch c := &r.Caller; {
	case c.User != nil:
		q.Caller = r.server.callers.UserIn(r.Settings.Partition, c.identities, c.User)
	case c.Signed:
		q.Caller = r.server.callers.RootIn(r.Settings.Partition, c.Account)
	}
	return q
}

// conclude notes a verdict, and words a denial as the service does at AWS.
func (r *Request) conclude(v policy.Verdict, action, resource string) error {
	d := &r.decision
	if v.Allowed() {
		d.allowed, d.timed = true, d.timed || v.ReadClock
		return nil
	}
	d.denied = true
	denial := Denial{action, resource, r, v}
	switch {
	case r.Service.Deny != nil:
		return r.Service.Deny(r, denial)
	case !r.Caller.Signed:
		return Unsigned.With("")
	}
	return AccessDenied.With(denial.Message(action))
}

// Denial is an action that the policies do not allow.
type Denial struct {
	Action string // as policies call it

	resource string
	request  *Request
	verdict  policy.Verdict
}

// Message is AWS's message for a caller who has signed, with the action as the service spells it.
func (d Denial) Message(action string) string {
	return "User: " + d.request.Caller.ARN(d.request.Settings.Partition) + " is not authorized to perform: " + action + " on resource: " + d.resource + d.verdict.Why(action)
}
