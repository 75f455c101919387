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
	return at
}
