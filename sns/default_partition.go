package sns

import "holdfast.internal/internal/pure/arns"

// These functions predate partitions, and remain for programs that import this package.

// TopicARN is the ARN of a topic in the partition aws.
func TopicARN(region string, topic TopicKey) string { return arns.Scope{Region: region}.Topic(topic) }

// DefaultPolicy is DefaultPolicyIn for the partition aws.
func DefaultPolicy(region string, topic TopicKey) string {
	return DefaultPolicyIn(arns.Scope{Region: region}, topic)
}

// TopicAttributes is TopicAttributesIn for the partition aws.
func TopicAttributes(region string, fallback HTTPPolicy, topic TopicKey, r GetTopicAttributesResult) []Attribute {
	return TopicAttributesIn(arns.Scope{Region: region}, fallback, topic, r)
}

// SubscriptionAttributes is SubscriptionAttributesIn for the partition aws.
func SubscriptionAttributes(region string, fallback HTTPPolicy, r GetSubscriptionAttributesResult) []Attribute {
	return SubscriptionAttributesIn(arns.Scope{Region: region}, fallback, r)
}

// Confirmation is ConfirmationIn for the partition aws.
func (c *Call) Confirmation(region string) Stored {
	return c.ConfirmationIn(arns.Scope{Region: region})
}
