package raftfsm

import (
	"holdfast.internal/policy"
	"holdfast.internal/sns"
)

// TryPublish starts a dry run of a publish at the time now, against the current queues and their policies.
func (v View) TryPublish(now sns.Time, q sns.DryRunQuery) (*sns.DryRun, *sns.Error) {
	s := v.state
	at := sns.Moment{Now: max(now, s.now), Rules: s.settings.topicRules(), Version: s.settings.Version}
	policies := policy.NewCache() // the machine's own cache may be used only by apply
	at.Quotas = dryRunQuotas{s, policies}
	return s.topics.Try(at, q, func(queue sns.QueueARN) sns.Outcome {
		outcome, _ := s.permits(policies, at.Now, q.Topic, queue)
		if outcome == sns.Delivered && s.queues.Damaged(queueKeyOf(queue)) {
			return sns.QueueBroken
		}
		return outcome
	})
}
