package sqsapi

import (
	"holdfast.internal/httpapi/draft"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	// EnvelopeMargin is more than an SNS envelope has beside its message and attributes, in bytes.
	EnvelopeMargin = 128 << 10
	// maxImportedSize bounds an imported batch. An envelope escapes a control character in six bytes.
	maxImportedSize = 6*sns.MaxLargeMessageSize + EnvelopeMargin
)

// onSendBatch is the rule of SendMessageBatch. An import is not bound by the queue's
// MaximumMessageSize, so it needs the permission to change that.
func onSendBatch(r *request, action string) error {
	if err := onQueue(r, action); err != nil || !r.Importing() {
		return err
	}
	return onQueue(r, "sqs:SetQueueAttributes")
}

// validateImportedAttributes also accepts the attributes that a raw delivery of a topic brings.
func validateImportedAttributes(attributes []sqs.MessageAttribute) *sqs.Error {
	if len(attributes) > sqs.MaxMessageAttributes {
		return sqs.ValidateMessageAttributes(attributes)
	}
	for i, a := range attributes {
		if i > 0 && attributes[i-1].Name == a.Name {
			return sqs.Invalid(sqs.ReasonAttributeRepeated, a.Name)
		}
		if err := sqs.ValidateMessageAttributes(attributes[i : i+1]); err != nil && !draft.ValidAttribute(sns.MessageAttribute(a)) {
			return err
		}
	}
	return nil
}

// exemptFromSizeLimit has no entry count more than the queue takes. Topic deliveries and dead letters
// are not bound by that limit either.
func exemptFromSizeLimit(r *request, c sqs.SendMessageBatch) error {
	limit, err := sizeLimit(r, c.Queue)
	for i := range c.Entries {
		c.Entries[i].Size = min(c.Entries[i].Size, limit)
	}
	return err
}

// importsRedrivePolicy reports whether a SetQueueAttributes is for importRedrivePolicy.
func importsRedrivePolicy(r *request, attributes []sqs.Attribute) bool {
	return r.Importing() && r.Settings.Version >= raftfsm.ImportVersion && len(attributes) == 1 && attributes[0].Redrive != nil
}

// importRedrivePolicy sets a policy whose dead-letter queue need not exist. That queue has no
// RedriveAllowPolicy to ask, so the caller must be allowed to create it.
func importRedrivePolicy(r *request, queue sqs.QueueKey, policy sqs.Attribute) error {
	if r.Enforced() {
		if err := authorizeQueue(r, "sqs:CreateQueue", policy.Redrive.Target); err != nil {
			return err
		}
	}
	_, err := awsapi.Do[any](r, sqs.ImportRedrivePolicy{Queue: queue, Policy: policy})
	return err
}
