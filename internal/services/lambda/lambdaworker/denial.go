package lambdaworker

import (
	"slices"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/servicerole"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Denial returns whether a mapping may consume its queue. If its function was created, the function's role must be
// allowed, and role says why it is not. Any other mapping, and one that predates functions, is stopped only by an
// explicit Deny.
func Denial(a *invocation.Authorizer, v raftfsm.View, m *lambda.Mapping, now sqs.Time) (effect target.Denial, role invocation.Denial) {
	d, from := invocation.DirectoryOf(v), m.Invoker()
	f := d.Find(from, m.FunctionARN(d.Settings.ARNs()))
	if !f.Created || from.Predates {
		return writerDenial(v, m, now), role
	}
	if role = a.Consume(v, now, &f, m.Queue(), lambda.QueueActions); !role.Denied() {
		return target.NotDenied, role
	}
	return target.DenialOf(d.Enforced(), true, false), role
}

// writerDenial returns the effect of an explicit Deny in the policy of a mapping's queue.
func writerDenial(r raftfsm.View, m *lambda.Mapping, now sqs.Time) target.Denial {
	queue := r.Resource(raftfsm.QueueResource(m.Queue()))
	if d := queue.Parsed().Policy; d == nil || !slices.ContainsFunc(d.Statements, func(s policy.Statement) bool { return s.Deny }) {
		return target.NotDenied
	}
	settings := r.Settings()
	q := policy.Query{Caller: principal(m, r.Identities(), settings.Partition), Resource: queue.Parsed(), Facts: writerFacts{servicerole.Facts{Region: settings.Region, Now: now}}}
	for _, q.Action = range lambda.QueueActions {
		if v := policy.Decide(q); v.Reason == policy.ResourceDeny || v.OverLimit {
			return target.DenialOf(settings.Access == raftfsm.PoliciesEnforce, m.Writer.ARN != "", queue.PolicyPredatesDeny)
		}
	}
	return target.NotDenied
}

// principal returns the identity for which a mapping is authorized: its writer, with the current tags of that user
// or role if it still exists. A mapping with an unknown writer acts as the root of its account.
func principal(m *lambda.Mapping, identities *iam.State, partition arns.Partition) *policy.Identity {
	if m.Writer.Name == "" && m.Writer.Session == "" {
		return policy.RootIn(partition, m.Account)
	}
	writer := m.Writer
	if u := identities.User(writer.Account, writer.Name); u != nil && u.ID == writer.ID {
		writer.Tags = policy.Tags(u.Tags)
	}
	if r := identities.RoleByARN(writer.ARN); r != nil && strings.HasPrefix(writer.ID, r.ID+":") {
		writer.Tags = policy.Tags(r.Tags)
	}
	return &writer
}

// writerFacts lacks the issue time of a session, because no role is assumed.
type writerFacts struct{ servicerole.Facts }

func (f writerFacts) Values(key string) []string {
	if key == "aws:tokenissuetime" {
		return nil
	}
	return f.Facts.Values(key)
}

// isDenied reports whether the mapping is currently denied access to its queue.
func (d *dispatcher) isDenied() bool {
	p, effect := d.poller, target.NotDenied
	if now := p.node.Now(); p.node.Machine.Settings().Access == raftfsm.PoliciesEnforce {
		p.node.Machine.View(func(v raftfsm.View) { effect, _ = Denial(&p.authorizer, v, &d.Mapping, now) })
	}
	return effect == target.Denied
}
