package sns

// ValidateImportedEndpoint is ValidateEndpoint for a subscription of an export. Older releases
// accepted ARNs with a name that no queue can have.
func ValidateImportedEndpoint(topic TopicKey, p Protocol, endpoint string) *Error {
	if queue, ok := queueOf(endpoint); p == SQS && ok && !isQueueName(queue.Name) {
		return nil
	}
	return ValidateEndpoint(topic, p, endpoint)
}

// CheckImported is Check, but leaves the ARN of the dead-letter queue to apply, which accepts
// such names too.
func (c Subscribe) CheckImported() *Error {
	if err := c.Check(); err != nil && err.Reason != ReasonRedriveBadARN {
		return err
	}
	return nil
}
