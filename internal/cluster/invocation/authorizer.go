package invocation

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/servicerole"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

const invoke = "lambda:InvokeFunction"

// Authorizer decides what enforced access allows, whether or not access is enforced. The zero value is ready to use,
// and safe for concurrent use.
type Authorizer struct{ roles servicerole.Cache }

// Denial says why something is denied, and how to allow it. It is zero if it is allowed. The texts contain no user
// data other than names and ARNs.
type Denial struct{ Cause, Remedy string }

// Denied reports whether d is a denial.
func (d Denial) Denied() bool { return d.Cause != "" }

func (d Denial) String() string { return d.Cause + ". " + d.Remedy + "." }

// Invoke decides whether a subscription or target may invoke f.
func (a *Authorizer) Invoke(v raftfsm.View, now sqs.Time, from target.Invoker, f *Function) Denial {
	switch {
	case f.Foreign() && !from.Predates:
		return Denial{"the function is not in the subscriber's account, " + from.Account, "Subscribe the function from its own account"}
	case from.RoleARN != "":
		return a.invokeAsRole(v, now, from, f)
	case !f.Created:
		return Denial{}
	}
	source, _ := arns.Parse(from.SourceARN)
	service, allowed := source.Service+"."+arns.Default.Domain(), from.Predates || !from.NeedsAllow
	for _, resource := range resources(v, f) {
		decision, _ := resource.DecideService(invoke, from.SourceARN, now)
		if decision == policy.Deny {
			return Denial{"the function's policy explicitly denies " + service, "Remove the Deny"}
		}
		allowed = allowed || decision == policy.Allow
	}
	if allowed {
		return Denial{}
	}
	return Denial{
		"the function's policy does not allow " + service + nearMiss(resources(v, f)[0].Policy, service),
		"Add a permission (aws lambda add-permission) for " + invoke + " with that principal and the source ARN " + from.SourceARN,
	}
}

// nearMiss returns a phrase if a statement allows the service only for other requests, or "". It quotes nothing of the
// statement, because those who read a denial may not be allowed to read the policy.
func nearMiss(d *policy.Document, service string) string {
	if d == nil {
		return ""
	}
	for _, s := range d.Statements {
		if !s.Deny && slices.ContainsFunc(s.Principals, func(p policy.Principal) bool { return p.Name == service }) {
			return " for this source; it allows that service only for other requests"
		}
	}
	return ""
}

func (a *Authorizer) invokeAsRole(v raftfsm.View, now sqs.Time, from target.Invoker, f *Function) Denial {
	assumption := servicerole.Assumption{RoleARN: from.RoleARN, SourceARN: from.SourceARN, Identities: v.Identities(), Scope: v.Settings().ARNs(), Now: now}
	for i, resource := range resources(v, f) {
		if result := a.roles.Decide(assumption, resource, nil, invoke); result.Denial != "" && (i == 0 || result.Explicit) {
			return Denial{result.Denial, "The role must exist, trust the service, and be allowed " + invoke + " on " + resource.ARN}
		}
	}
	return Denial{}
}

// resources returns the function's policy and tags under each of its ARNs.
func resources(v raftfsm.View, f *Function) (all []*policy.Resource) {
	stored := v.Resource(raftfsm.KeyOf(f.Key().ResourceID())).Parsed()
	for _, arn := range f.ARNs(v.Settings().ARNs()) {
		named := *stored
		named.ARN = arn
		all = append(all, &named)
	}
	return all
}

// Consume decides whether the role of a created function may perform the actions on the queue of a mapping.
func (a *Authorizer) Consume(v raftfsm.View, now sqs.Time, f *Function, queue sqs.QueueKey, actions []string) Denial {
	scope := v.Settings().ARNs()
	assumption := servicerole.Assumption{RoleARN: f.Definition.RoleARN, SourceARN: f.Key().ARN(scope), Identities: v.Identities(), Scope: scope, Now: now}
	resource := v.Resource(raftfsm.QueueResource(queue)).Parsed()
	if result := a.roles.Decide(assumption, resource, nil, actions...); result.Denial != "" {
		return Denial{result.Denial, "The function's role must exist, trust Lambda, and be allowed " + strings.Join(actions, ", ") + " on " + resource.ARN}
	}
	return Denial{}
}
