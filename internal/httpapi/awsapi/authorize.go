package awsapi

import (
	"slices"

	"holdfast.internal/iam"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// decision holds the authorization state of one attempt at a request.
type decision struct {
	tags    []policy.Tag // tags that the request sets
	tagKeys []string     // tag keys that the request sets or removes

	listKey    string // name of a service-specific multivalued condition key
	listValues []string
	entry      policy.Facts // condition keys of the batch entry that is being authorized

	roles *iam.State // the identities in which PassRole looks; nil until its first lookup

	allowed, denied bool // whether any check has allowed, or denied, an action
	byToken         bool // authorized by the secret token in a link, without a policy check
	timed           bool // a policy decision depended on the current time
	sent            bool // the request's preconditions were sent to the broker
}

// beginDecision resets the authorization state, and records the caller's identity as the first precondition.
func (r *Request) beginDecision() {
	r.decision = decision{}
	p := &r.guard.Premises
	*p = raftfsm.Premises{Enforced: r.Enforced(), Resources: p.Resources[:0]}
	switch c := &r.Caller; {
	case c.user != nil:
		p.KeyID, p.Revision = c.keyID, c.user.Revision
	case c.session != nil:
		p.KeyID, p.Revision = c.session.Role.SessionKey.ID, c.session.Role.Revision
	}
}

// Authorize returns an error unless the caller may perform the action on a resource that adds nothing to the
// request's preconditions, such as one without a resource policy. facts, which may be nil, adds condition keys.
func (r *Request) Authorize(action string, resource *policy.Resource, facts func(policy.Facts) policy.Facts) error {
	q := r.query(action, resource)
	if facts != nil {
		q.Facts = facts(q.Facts)
	}
	return r.conclude(policy.Decide(q), action, resource.ARN)
}

// AllowByToken lets the request send commands without a policy check, because it carries a secret token instead.
func (r *Request) AllowByToken() { r.decision.byToken = true }

// RejectCredential returns err, and treats it like a bad signature: it counts against the client's address, and is
// checked again after the node has caught up. See Action.OwnCredential.
func (r *Request) RejectCredential(err error) error {
	r.decision.denied = true
	return err
}

// Facts returns the request's condition keys, for an action that evaluates a policy itself.
func (r *Request) Facts() policy.Facts { return requestFacts{r} }

// Allowed reports whether a policy has allowed at least one action for this request.
func (r *Request) Allowed() bool { return r.decision.allowed }

// Resource returns the first resource passed to AuthorizeResource, or the zero value if there is none.
func (r *Request) Resource() raftfsm.ResourceKey {
	if resources := r.guard.Premises.Resources; len(resources) > 0 {
		return resources[0].Key
	}
	return raftfsm.ResourceKey{}
}

// AuthorizeResource authorizes an action on a resource that may have a resource policy, and adds the resource to the
// request's preconditions. For entitled, see policy.Query.Entitled.
func (r *Request) AuthorizeResource(action string, key raftfsm.ResourceKey, entitled bool) error {
	resource := r.server.broker.Resource(key)
	q := r.query(action, resource.Parsed())
	q.Entitled = entitled
	var v policy.Verdict
	if resource.Exists {
		v = r.server.verdicts.Decide(q)
	} else {
		v = policy.Decide(q) // bypass the cache, so that nonexistent names cannot evict real entries
	}
	r.addPremise(resource.Premise(v.ReadTags))
	return r.conclude(v, action, q.Resource.ARN)
}

func (r *Request) addPremise(seen raftfsm.ResourcePremise) {
	if p := &r.guard.Premises; !slices.Contains(p.Resources, seen) {
		p.Resources = append(p.Resources, seen)
	}
}

func (r *Request) query(action string, resource *policy.Resource) policy.Query {
	return policy.Query{Caller: r.Identity(), Action: action, Resource: resource, Facts: requestFacts{r}}
}

// conclude records a verdict. For a denial, it returns the error that the service returns on AWS.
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
	Action string // action name as written in policies

	resource string
	request  *Request
	verdict  policy.Verdict
}

// Message returns AWS's access denied message for a signed request. action is the name as the service spells it.
func (d Denial) Message(action string) string {
	return "User: " + d.request.Caller.ARN(d.request.Settings.Partition) + " is not authorized to perform: " + action + " on resource: " + d.resource + d.verdict.Why(action)
}
