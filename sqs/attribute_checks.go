package sqs

import (
	"slices"
	"strings"
)

// KnownAttribute reports whether GetQueueAttributes accepts the attribute name, which may be "All".
func KnownAttribute(name string) bool {
	switch AttributeName(name) {
	case "All", ApproximateNumberOfMessages, ApproximateNumberOfMessagesDelayed,
		ApproximateNumberOfMessagesNotVisible, CreatedTimestamp, LastModifiedTimestamp, QueueArn:
		return true
	}
	_, ok := ruleOf(AttributeName(name))
	return ok
}

// UnknownAttribute returns the error for an attribute name that is unknown, or invalid for the queue's type.
func UnknownAttribute(name string) *Error {
	return Refuse(InvalidAttributeName, ReasonUnknownAttribute, name)
}

// InvalidValue returns the error for an invalid attribute value.
func InvalidValue(name AttributeName) *Error {
	if name == PausedUntil {
		return Refuse(InvalidAttributeValue, ReasonBadPauseTime)
	}
	return Refuse(InvalidAttributeValue, ReasonBadAttributeValue, name)
}

// ValidateAttributeName checks that an attribute can be set on a queue of this
// type (AWS recordings test_create_standard_queue_with_fifo_attribute_raises_error,
// test_set_unsupported_attribute_standard).
func ValidateAttributeName(name AttributeName, fifo bool) *Error {
	rule, ok := ruleOf(name)
	if !ok {
		return UnknownAttribute(string(name))
	}
	if !rule.fifo || fifo {
		return nil
	}
	return rule.needsFIFO()
}

// needsFIFO returns the error for setting this FIFO-only attribute on a standard queue.
func (r *attributeRule) needsFIFO() *Error {
	if _, ok := r.value.(choice); ok || r.name == ParkAfterReceives {
		return Refuse(InvalidAttributeName, ReasonAttributeNeedsFIFO, r.name)
	}
	return UnknownAttribute(string(r.name))
}

// IsDocument reports whether the attribute's value is a JSON document, which CanonicalValue does not handle.
func IsDocument(name AttributeName) bool {
	rule, ok := ruleOf(name)
	if !ok {
		return false
	}
	_, isScalar := rule.value.(scalar)
	return !isScalar
}

// CanonicalValue validates an attribute value and returns it as GetQueueAttributes shows it: numbers without leading
// zeros, booleans in lower case. It returns an error for attributes that are JSON documents.
func CanonicalValue(name AttributeName, value string) (string, *Error) {
	rule, ok := ruleOf(name)
	if !ok || IsDocument(name) {
		return "", UnknownAttribute(string(name))
	}
	if value, ok = rule.value.(scalar).canonical(value); !ok {
		return "", InvalidValue(name)
	}
	return value, nil
}

// ValidateTogether rejects conflicting canonical attributes within one request. State checks for conflicts with the
// queue's existing attributes.
func ValidateTogether(attributes []Attribute) *Error {
	value := func(name AttributeName) string {
		for i := range attributes {
			if attributes[i].Name == name {
				return attributes[i].Value
			}
		}
		return ""
	}
	if value(KmsMasterKeyID) != "" && value(SqsManagedSseEnabled) == "true" {
		return Refuse(InvalidAttributeName, ReasonTwoEncryptions)
	}
	if value(FifoThroughputLimit) == "perMessageGroupId" && value(DeduplicationScope) == "queue" {
		return PerGroupLimitNeedsScope()
	}
	return nil
}

// PerGroupLimitNeedsScope returns the error for a FifoThroughputLimit of perMessageGroupId on a queue whose
// DeduplicationScope is not messageGroup.
func PerGroupLimitNeedsScope() *Error {
	return Refuse(InvalidAttributeValue, ReasonThroughputNeedsGroupScope)
}

// SortAttributes sorts attributes by name, which is the order that commands require.
func SortAttributes(attributes []Attribute) {
	slices.SortFunc(attributes, func(a, b Attribute) int { return strings.Compare(string(a.Name), string(b.Name)) })
}
