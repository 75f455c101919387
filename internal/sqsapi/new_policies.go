package httpapi

import (
	"errors"

	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// checkNewQueuePolicy refuses a Policy among the attributes that AWS would not take, unless the
// queue has it already: programs declare their queues again at every start. An import may
// bring such a policy from an older release.
func (r *request) checkNewQueuePolicy(queue sqs.QueueKey, attributes []sqs.Attribute, creating bool) error {
	text := queuePolicy(attributes)
	if text == "" {
		return nil
	}
	document := policy.ParseStored(text, false)
	why, refusal := policy.CheckNewForQueue(text, r.enforced())
	if refusal == nil && document.CheckValues(nil) == nil || r.importsAnyPolicy() {
		return nil
	}
	found, err := do[sqs.GetQueueAttributesResult](r, sqs.GetQueueAttributes{Queue: queue})
	if _, missing := errors.AsType[*sqs.Error](err); err != nil && (!missing || !creating) {
		return err
	}
	stored := queuePolicy(found.Attributes)
	if refusal != nil && !policy.Equal(stored, text) {
		if why != "" {
			return sqs.Refuse(sqs.InvalidAttributeValue, sqs.ReasonPolicyValue, why)
		}
		return refusal
	}
	if err := document.CheckValues(policy.ParseStored(stored, false)); err != nil {
		return sqs.Refuse(sqs.InvalidAttributeValue, sqs.ReasonPolicyValue, err)
	}
	return nil
}

// queuePolicy is the Policy among the attributes; empty if there is none.
func queuePolicy(attributes []sqs.Attribute) string {
	for _, a := range attributes {
		if a.Name == sqs.Policy {
			return a.Value
		}
	}
	return ""
}

// checkNewTopicPolicy is checkNewQueuePolicy for a topic.
func (r *request) checkNewTopicPolicy(topic sns.TopicKey, text string, creating bool) error {
	document := policy.ParseStored(text, false)
	refusal := policy.CheckNewForTopic(text, r.enforced())
	if refusal == nil && document.CheckValues(nil) == nil || r.importsAnyPolicy() {
		return nil
	}
	stored, err := r.topicPolicy(topic)
	if _, missing := errors.AsType[*sns.Error](err); err != nil && (!missing || !creating) {
		return err
	}
	if err := document.CheckValues(policy.ParseStored(stored, false)); err != nil && refusal == nil {
		refusal = sns.Invalid(sns.ReasonPolicyValue, err)
	}
	switch {
	case refusal == nil, policy.Equal(stored, text):
		return nil
	case creating:
		return refusal.InAttributes()
	}
	return refusal
}
