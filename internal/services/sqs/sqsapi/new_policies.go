package sqsapi

import (
	"errors"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/policy"
	"holdfast.internal/sqs"
)

// checkNewQueuePolicy rejects a Policy attribute that AWS would not accept, unless the queue already has that policy:
// applications redeclare their queues at every start. An import may carry such a policy from an older release.
func checkNewQueuePolicy(r *request, queue sqs.QueueKey, attributes []sqs.Attribute, creating bool) error {
	text := queuePolicy(attributes)
	if text == "" {
		return nil
	}
	document := policy.ParseStored(text, false)
	why, refusal := policy.CheckNewForQueue(text, r.Enforced())
	if refusal == nil && document.CheckValues(nil) == nil || r.ImportsAnyPolicy() {
		return nil
	}
	found, err := awsapi.Do[sqs.GetQueueAttributesResult](r, sqs.GetQueueAttributes{Queue: queue})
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

// queuePolicy returns the value of the Policy attribute, or "" if there is none.
func queuePolicy(attributes []sqs.Attribute) string {
	for _, a := range attributes {
		if a.Name == sqs.Policy {
			return a.Value
		}
	}
	return ""
}
