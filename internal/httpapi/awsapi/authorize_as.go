package awsapi

import (
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// AuthorizeAs is like AuthorizeResource for a resource that policies name by another ARN than its own, such as a
// function with a qualifier. An explicit Deny on its own ARN applies too. resource comes from State.Resource.
func (r *Request) AuthorizeAs(action string, resource *raftfsm.Resource, arn string) error {
	named := *resource.Parsed()
	if named.ARN != arn {
		if err := r.rejectExplicitDeny(r.decideOn(resource, action, &named), action, named.ARN); err != nil {
			return err
		}
		named.ARN = arn
	}
	return r.conclude(r.decideOn(resource, action, &named), action, arn)
}

// Permits reports whether the caller may perform an action, without failing the request if not. It is for the parts of
// a response that need a permission of their own.
func (r *Request) Permits(action string, key raftfsm.ResourceKey) bool {
	resource := r.server.broker.Resource(key)
	return !r.Enforced() || r.decideOn(resource, action, resource.Parsed()).Allowed()
}

// RejectIfDenied fails the request if the caller is explicitly denied an action that something else will perform at its
// request. It requires no Allow.
func (r *Request) RejectIfDenied(action string, key raftfsm.ResourceKey) error {
	if !r.Enforced() {
		return nil
	}
	resource := r.server.broker.Resource(key)
	return r.rejectExplicitDeny(r.decideOn(resource, action, resource.Parsed()), action, resource.Parsed().ARN)
}

func (r *Request) decideOn(resource *raftfsm.Resource, action string, named *policy.Resource) policy.Verdict {
	v := policy.Decide(r.query(action, named))
	r.addPremise(resource.Premise(v.ReadTags))
	return v
}

// rejectExplicitDeny is like conclude, but requires no Allow.
func (r *Request) rejectExplicitDeny(v policy.Verdict, action, arn string) error {
	if v.Reason == policy.IdentityDeny || v.Reason == policy.ResourceDeny || v.OverLimit {
		return r.conclude(v, action, arn)
	}
	r.decision.timed = r.decision.timed || v.ReadClock
	return nil
}
