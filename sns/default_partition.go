package sns

import "holdfast.internal/internal/pure/arns"

// These functions predate ARN partitions, and remain for compatibility with applications that import this package.

// TopicARN returns the ARN of a topic in the "aws" partition.
func TopicARN(region string, topic TopicKey) string { return arns.Scope{Region: region}.Topic(topic) }

// DefaultPolicy calls DefaultPolicyIn with the "aws" partition.
func DefaultPolicy(region string, topic TopicKey) string {
	return DefaultPolicyIn(arns.Scope{Region: region}, topic)
}

// TopicAttributes calls TopicAttributesIn with the "aws" partition.
func TopicAttributes(region string, fallback HTTPPolicy, topic TopicKey, r GetTopicAttributesResult) []Attribute {
	return TopicAttributesIn(arns.Scope{Region: region}, fallback, topic, r)
}

// SubscriptionAttributes calls SubscriptionAttributesIn with the "aws" partition.
func SubscriptionAttributes(region string, fallback HTTPPolicy, r GetSubscriptionAttributesResult) []Attribute {
	return SubscriptionAttributesIn(arns.Scope{Region: region}, fallback, r)
}

// Confirmation calls ConfirmationIn with the "aws" partition.
func (c *Call) Confirmation(region string) Stored {
	return c.ConfirmationIn(arns.Scope{Region: region})
}
