package httpapi

import (
	"errors"
	"slices"

	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// checkNewQueuePolicy refuses a Policy among the attributes that AWS would not take, unless the
// queue has it already: programs declare their queues again at every start. An import may
// bring such a policy from an older release.
func (r *request) checkNewQueuePolicy(queue sqs.QueueKey, attributes []sqs.Attribute, creating bool) error {
	i := slices.IndexFunc(attributes, func(a sqs.Attribute) bool { return a.Name == sqs.Policy && a.Value != "" })
	if i < 0 {
		return nil
	}
	text := attributes[i].Value
	why, refusal := policy.CheckNewForQueue(text, r.enforced())
	if refusal == nil || r.importsAnyPolicy() {
		return nil
	}
	found, err := do[sqs.GetQueueAttributesResult](r, sqs.GetQueueAttributes{Queue: queue})
	if _, missing := errors.AsType[*sqs.Error](err); err != nil && (!missing || !creating) {
		return err
	}
	if slices.ContainsFunc(found.Attributes, func(a sqs.Attribute) bool { return a.Name == sqs.Policy && policy.Equal(a.Value, text) }) {
		return nil
	}
	if why != "" {
		r.server.config.Logger.Warn("queue policy refused", "account", queue.Account, "queue", queue.Name, "reason", why)
	}
	return refusal
}

// checkNewTopicPolicy is checkNewQueuePolicy for a topic.
func (r *request) checkNewTopicPolicy(topic sns.TopicKey, text string, creating bool) error {
	refusal := policy.CheckNewForTopic(text, r.enforced())
	if refusal == nil || r.importsAnyPolicy() {
		return nil
	}
	stored, err := r.topicPolicy(topic)
	switch _, missing := errors.AsType[*sns.Error](err); {
	case err != nil && (!missing || !creating):
		return err
	case policy.Equal(stored, text):
		return nil
	case creating:
		return refusal.InAttributes()
	}
	return refusal
}
