package sqsapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	// EnvelopeMargin is an upper bound on the bytes that an SNS envelope adds to its message and attributes.
	EnvelopeMargin = 128 << 10
	// maxImportedSize limits an imported batch. In an SNS envelope, a control character takes six bytes to escape.
	maxImportedSize = 6*sns.MaxLargeMessageSize + EnvelopeMargin
)

// onSendBatch authorizes SendMessageBatch. An import bypasses the queue's MaximumMessageSize, so it also needs
// permission to change that attribute.
func onSendBatch(r *request, action string) error {
	if err := onQueue(r, action); err != nil || !r.Importing() {
		return err
	}
	return onQueue(r, "sqs:SetQueueAttributes")
}

// exemptFromSizeLimit caps each entry's recorded size at the queue's MaximumMessageSize, so that the state machine
// accepts oversized imports. Topic deliveries and dead letters are exempt from that limit too.
func exemptFromSizeLimit(r *request, c sqs.SendMessageBatch) error {
	limit, err := sizeLimit(r, c.Queue)
	for i := range c.Entries {
		c.Entries[i].Size = min(c.Entries[i].Size, limit)
	}
	return err
}

// importsRedrivePolicy reports whether a SetQueueAttributes request is an import that sets only a RedrivePolicy.
func importsRedrivePolicy(r *request, attributes []sqs.Attribute) bool {
	return r.Importing() && r.Settings.Version >= raftfsm.ImportVersion && len(attributes) == 1 && attributes[0].Redrive != nil
}

// importRedrivePolicy sets a RedrivePolicy whose dead-letter queue need not exist. A missing queue has no
// RedriveAllowPolicy to check, so the caller must be allowed to create that queue instead.
func importRedrivePolicy(r *request, queue sqs.QueueKey, policy sqs.Attribute) error {
	if r.Enforced() {
		if err := authorizeQueue(r, "sqs:CreateQueue", policy.Redrive.Target); err != nil {
			return err
		}
	}
	_, err := awsapi.Do[any](r, sqs.ImportRedrivePolicy{Queue: queue, Policy: policy})
	return err
}
