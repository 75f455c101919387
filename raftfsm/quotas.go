package raftfsm

import (
	"holdfast.internal/iam"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// quotas returns an account's quotas. No account has any before state version 3.
func (m *Machine) quotas(account string) iam.Quotas {
	if a := m.state.identities.Account(account); a != nil {
		return a.Quotas
	}
	return iam.Quotas{}
}

// momentFor returns m.moment() with the account quota that applies to c.
//
// Quotas on queues, topics and stored messages are checked during apply, where usage is exact and all replicas agree.
// The quotas are in iam, which sqs and sns cannot import, so the machine passes them in with each command's Moment.
// CreateQueue and CreateTopic compare their count with the limit. A send or publish is rejected according to
// storage_quotas.go, unless it is a duplicate. Request rates are not replicated: awsapi limits them on each node.
func (m *Machine) momentFor(c sqs.Command) sqs.Moment {
	at := m.moment()
	switch c.(type) { //nolint:gochecksumtype // no quota applies to other commands
	case sqs.CreateQueue:
		at.MaxQueues = m.quotas(c.Target().Account).Queues
	case sqs.SendMessageBatch, sqs.SendAttempt:
		at.OverQuota = m.state.sendQuotaError(c.Target())
	}
	return at
}

// topicMomentFor returns m.topicMoment(index) with the account quota that applies to c.
func (m *Machine) topicMomentFor(index uint64, c sns.Command) sns.Moment {
	at := m.topicMoment(index)
	if create, ok := c.(sns.CreateTopic); ok {
		at.MaxTopics = m.quotas(create.Topic.Account).Topics
	}
	if end, ok := c.(sns.EndInvocation); ok {
		o := failureOutlet{outlet{m, index}, end.Event}
		at.Outlet, at.Failures = o, o
	}
	return at
}
