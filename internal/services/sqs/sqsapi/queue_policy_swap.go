package sqsapi

import (
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/sqs"
)

// swapsPolicy reports whether a SetQueueAttributes is the conditional write of awsclient.Clients.ChangePolicy.
func swapsPolicy(r *request, attributes []sqs.Attribute) bool {
	return r.InProcess() && len(attributes) == 1 && attributes[0].Name == sqs.Policy &&
		len(r.HTTP.Request.Header.Peek(awsclient.IfPolicyHeader)) > 0
}

// swapPolicy sets the policy only if the queue still has the one that the caller has read.
func swapPolicy(r *request, queue sqs.QueueKey, text string) error {
	expected := string(r.HTTP.Request.Header.Peek(awsclient.IfPolicyHeader))
	return changePolicy(r, queue, func(old string) (string, *sqs.Error) {
		if awsclient.PolicyDigest(old) != expected {
			return "", sqs.Invalid(sqs.ReasonPolicyContended)
		}
		return text, nil
	})
}
