package sqsapi

import "holdfast.internal/sqs"

// CanonicalRedriveAttribute validates the RedrivePolicy or RedriveAllowPolicy of a queue in an
// account of any region, and returns it as GetQueueAttributes would.
func CanonicalRedriveAttribute(name sqs.AttributeName, text, account string) (string, *sqs.Error) {
	if name == sqs.RedriveAllowPolicyAttribute {
		a, err := parseRedriveAllowPolicy(text, "")
		return a.Value, err
	}
	a, err := parseRedrivePolicy(text, sqs.QueueKey{Account: account}, func(string) bool { return true })
	return a.Value, err
}
