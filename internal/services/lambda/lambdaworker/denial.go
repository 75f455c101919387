package lambdaworker

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Replica reads the replicated state. Both a node and its state machine implement it.
type Replica interface {
	Resource(raftfsm.ResourceKey) *raftfsm.Resource
	Identities() *iam.State
	Settings() raftfsm.Settings
}

// Denial returns the effect of an explicit Deny in the policy of a mapping's queue. A mapping needs no Allow.
func Denial(r Replica, m *lambda.Mapping, now sqs.Time) target.Denial {
	queue := r.Resource(raftfsm.QueueResource(m.Queue()))
	if d := queue.Parsed().Policy; d == nil || !slices.ContainsFunc(d.Statements, func(s policy.Statement) bool { return s.Deny }) {
		return target.NotDenied
	}
	settings := r.Settings()
	q := policy.Query{Caller: principal(m, r.Identities(), settings.Partition), Resource: queue.Parsed(), Facts: facts(settings.Region, now)}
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

// facts returns the condition keys of a mapping's receive, which is in-process: secure, and without aws:SourceIp.
func facts(region string, now sqs.Time) policy.Context {
	at := time.UnixMilli(int64(now)).UTC()
	return policy.Context{
		{Key: "aws:SecureTransport", Value: "true"},
		{Key: "aws:RequestedRegion", Value: region},
		{Key: "aws:CurrentTime", Value: at.Format(time.RFC3339)},
		{Key: "aws:EpochTime", Value: strconv.FormatInt(at.Unix(), 10)},
	}
}

// isDenied reports whether the queue's policy currently denies the mapping access.
func (d *dispatcher) isDenied() bool {
	node := &d.poller.node
	return Denial(node.Machine, &d.Mapping, node.Now()) == target.Denied
}
