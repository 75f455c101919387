package httpapi

import (
	"encoding/json"

	"github.com/valyala/fasthttp"

	"holdfast.internal/export"
	"holdfast.internal/httpapi/draft"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	// envelopeMargin is more than an SNS envelope has beside its message and attributes, in bytes.
	envelopeMargin = 128 << 10
	// maxImportedSize bounds an imported batch. An envelope escapes a control character in six bytes.
	maxImportedSize = 6*sns.MaxLargeMessageSize + envelopeMargin
)

var headerImport = []byte(export.ImportHeader)

func isImport(h *fasthttp.RequestHeader) bool { return len(h.PeekCanonical(headerImport)) > 0 }

// importing reports whether the request may carry what only topics, deleted queues or older releases
// can leave in the state.
func (r *request) importing() bool { return isImport(&r.http.Request.Header) }

// onSendBatch is the rule of SendMessageBatch. An import is not bound by the queue's
// MaximumMessageSize, so it needs the permission to change that.
func onSendBatch(r *request, action string) error {
	if err := onQueue(r, action); err != nil || !r.importing() {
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
func (r *request) exemptFromSizeLimit(c sqs.SendMessageBatch) error {
	limit, err := r.sizeLimit(c.Queue)
	for i := range c.Entries {
		c.Entries[i].Size = min(c.Entries[i].Size, limit)
	}
	return err
}

// importsRedrivePolicy reports whether a SetQueueAttributes is for importRedrivePolicy.
func (r *request) importsRedrivePolicy(attributes []sqs.Attribute) bool {
	return r.importing() && r.settings.Version >= raftfsm.ImportVersion && len(attributes) == 1 && attributes[0].Redrive != nil
}

// importRedrivePolicy sets a policy whose dead-letter queue need not exist. That queue has no
// RedriveAllowPolicy to ask, so the caller must be allowed to create it.
func (r *request) importRedrivePolicy(queue sqs.QueueKey, policy sqs.Attribute) error {
	if r.enforced() {
		if err := r.authorizeQueue("sqs:CreateQueue", policy.Redrive.Target); err != nil {
			return err
		}
	}
	_, err := do[any](r, sqs.ImportRedrivePolicy{Queue: queue, Policy: policy})
	return err
}

// importsAnyPolicy reports whether the request may bring a policy that is refused today. While
// access is enforced that takes the root key, since such a policy can grant more than a new one.
func (r *request) importsAnyPolicy() bool {
	return r.importing() && (!r.enforced() || r.caller.signed && r.caller.user == nil)
}

// importsEmptyPolicy reports whether an import brings a topic policy whose last statement was removed.
func (r *request) importsEmptyPolicy(text string) bool {
	var document struct{ Statement []json.RawMessage }
	return r.importing() && json.Unmarshal([]byte(text), &document) == nil && document.Statement != nil && len(document.Statement) == 0
}

// importsSubscription reports whether the request brings a subscription, which outlives the
// permission under which it was made. It counts only while access is open, where the caller
// could as well sign as the topic's owner.
func (r *request) importsSubscription() bool {
	return r.importing() && r.caller.signed && r.name == "Subscribe"
}
