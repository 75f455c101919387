package sns

// ValidateImportedEndpoint is like ValidateEndpoint, but for a subscription imported from an export. It allows an ARN
// with an invalid queue name, because older releases accepted those.
func ValidateImportedEndpoint(topic TopicKey, p Protocol, endpoint string) *Error {
	if queue, ok := queueOf(endpoint); p == SQS && ok && !isQueueName(queue.Name) {
		return nil
	}
	return ValidateEndpoint(topic, p, endpoint)
}

// CheckImported is like Check, but leaves the dead-letter queue's ARN to apply, which also accepts invalid queue names.
func (c Subscribe) CheckImported() *Error {
	if err := c.Check(); err != nil && err.Reason != ReasonRedriveBadARN {
		return err
	}
	return nil
}
