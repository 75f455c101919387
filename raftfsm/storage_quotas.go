package raftfsm

import (
	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// StoredMessages returns the number of messages that count toward an account's storage quota: those in its queues, and
// the pending deliveries and archived messages of its topics.
func (v View) StoredMessages(account string) int { return v.state.storedBy(account) }

func (s *state) storedBy(account string) int { return s.usageOf(account, usage.Messages).Count }

func (s *state) storageQuotas(account string) iam.StorageQuotas {
	if a := s.identities.Account(account); a != nil {
		return a.Storage
	}
	return iam.StorageQuotas{}
}

func (s *state) accountFull(account string, quotas iam.StorageQuotas) bool {
	return quotas.Messages > 0 && s.storedBy(account) >= quotas.Messages
}

func (s *state) queueFull(queue sqs.QueueKey, quotas iam.StorageQuotas) bool {
	return quotas.QueueMessages > 0 && s.queues.StoredIn(queue) >= quotas.QueueMessages
}

// sendQuotaError returns the error for new messages to a queue, or nil if they are within the quotas.
func (s *state) sendQuotaError(queue sqs.QueueKey) *sqs.Error {
	switch quotas := s.storageQuotas(queue.Account); {
	case s.queueFull(queue, quotas):
		return sqs.Refuse(sqs.OverLimit, sqs.ReasonQueueFull, queue.Account, queue.Name, quotas.QueueMessages)
	case s.accountFull(queue.Account, quotas):
		return sqs.Refuse(sqs.OverLimit, sqs.ReasonAccountFull, queue.Account, quotas.Messages)
	}
	return nil
}

// AccountFull implements part of sns.StorageQuotas.
func (s *state) AccountFull(account string) (quota int, full bool) {
	quotas := s.storageQuotas(account)
	return quotas.Messages, s.accountFull(account, quotas)
}

// AtQueueQuota implements part of sns.StorageQuotas.
func (s *state) AtQueueQuota(queue sns.QueueARN) bool {
	key := queueKeyOf(queue)
	return s.queueFull(key, s.storageQuotas(key.Account)) && !s.queues.Damaged(key)
}

// subscribedQueueFull is the shared implementation of sns.StorageQuotas.QueueFull.
func (s *state) subscribedQueueFull(policies *policy.Cache, topic sns.TopicKey, queue sns.QueueARN) bool {
	key := queueKeyOf(queue)
	if quotas := s.storageQuotas(key.Account); !s.queueFull(key, quotas) && !s.accountFull(key.Account, quotas) {
		return false
	}
	outcome, _ := s.permits(policies, s.now, topic, queue)
	return outcome == sns.Delivered && !s.queues.Damaged(key)
}

// storageQuotas implements sns.StorageQuotas while an entry is applied. It is a single pointer,
// so that putting it in a Moment does not allocate.
type storageQuotas struct{ *Machine }

func (m storageQuotas) AccountFull(account string) (quota int, full bool) {
	return m.state.AccountFull(account)
}

func (m storageQuotas) AtQueueQuota(queue sns.QueueARN) bool { return m.state.AtQueueQuota(queue) }

func (m storageQuotas) QueueFull(topic sns.TopicKey, queue sns.QueueARN) bool {
	return m.state.subscribedQueueFull(m.permissions.Cache, topic, queue)
}

// AccountExcess implements usage.Excess.
func (m storageQuotas) AccountExcess(account string) int {
	if quota := m.state.storageQuotas(account).Messages; quota > 0 {
		return m.state.storedBy(account) - quota
	}
	return 0
}

// QueueExcess implements usage.Excess.
func (m storageQuotas) QueueExcess(account, queue string) int {
	excess := m.AccountExcess(account)
	if quota := m.state.storageQuotas(account).QueueMessages; quota > 0 {
		excess = max(excess, m.state.queues.StoredIn(sqs.QueueKey{Account: account, Name: queue})-quota)
	}
	return excess
}

// dryRunQuotas implements sns.StorageQuotas for read-only checks outside apply.
type dryRunQuotas struct {
	*state
	policies *policy.Cache
}

func (q dryRunQuotas) QueueFull(topic sns.TopicKey, queue sns.QueueARN) bool {
	return q.subscribedQueueFull(q.policies, topic, queue)
}
