package httpapi

import (
	"holdfast.internal/internal/awsclient"
	"holdfast.internal/sqs"
)

// swapsPolicy reports whether a SetQueueAttributes is the conditional write of awsclient.Clients.ChangePolicy.
func (r *request) swapsPolicy(attributes []sqs.Attribute) bool {
	return r.call != nil && len(attributes) == 1 && attributes[0].Name == sqs.Policy &&
		len(r.http.Request.Header.Peek(awsclient.IfPolicyHeader)) > 0
}

// swapPolicy sets the policy only if the queue still has the one that the caller has read.
func (r *request) swapPolicy(queue sqs.QueueKey, text string) error {
	expected := string(r.http.Request.Header.Peek(awsclient.IfPolicyHeader))
	return r.changePolicy(queue, func(old string) (string, *sqs.Error) {
		if awsclient.PolicyDigest(old) != expected {
			return "", sqs.Invalid(sqs.ReasonPolicyContended)
		}
		return text, nil
	})
}
