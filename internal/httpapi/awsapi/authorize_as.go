package awsapi

import (
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// AuthorizeAs is like AuthorizeResource for a resource that the request names by another ARN than its own, such as a
// function with a qualifier. resource comes from State.Resource.
func (r *Request) AuthorizeAs(action string, resource *raftfsm.Resource, arn string) error {
	return r.conclude(r.decideAs(action, resource, arn), action, arn)
}

// Permits reports whether the caller may perform an action, without failing the request if not. It is for the parts of
// a response that need a permission of their own.
func (r *Request) Permits(action string, key raftfsm.ResourceKey) bool {
	resource := r.server.broker.Resource(key)
	return !r.Enforced() || r.decideAs(action, resource, resource.Parsed().ARN).Allowed()
}

func (r *Request) decideAs(action string, resource *raftfsm.Resource, arn string) policy.Verdict {
	named := *resource.Parsed()
	named.ARN = arn
	v := policy.Decide(r.query(action, &named))
	r.guard.Premises.Resources = append(r.guard.Premises.Resources, resource.Premise(v.ReadTags))
	return v
}
