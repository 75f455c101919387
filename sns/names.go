package sns

import (
	"strings"

	"holdfast.internal/internal/pure/arns"
)

// IsFIFO reports whether name is the name of a FIFO topic or queue.
func IsFIFO(name string) bool { return strings.HasSuffix(name, FIFOSuffix) }

// ValidateTopicName checks the name of a new topic. fifo is the value of its FifoTopic attribute (AWS recording
// test_create_topic_name_constraints).
func ValidateTopicName(name string, fifo bool) *Error {
	bare, suffixed := strings.CutSuffix(name, FIFOSuffix)
	if len(name) > MaxTopicName || bare == "" || suffixed != fifo || strings.ContainsFunc(bare, notNameRune) {
		return Invalid(ReasonBadTopicName)
	}
	return nil
}

func notNameRune(r rune) bool { return !isAlphanumeric(r) && r != '-' && r != '_' }

func isAlphanumeric(r rune) bool {
	return r >= '0' && r <= '9' || r >= 'A' && r <= 'Z' || r >= 'a' && r <= 'z'
}

// ValidateID checks a MessageGroupId or MessageDeduplicationId: 1 to 128 letters,
// digits and punctuation marks of ASCII.
func ValidateID(parameter, id string) *Error {
	outside := func(r rune) bool { return r <= ' ' || r > '~' }
	if id == "" || len(id) > MaxIDLength || strings.ContainsFunc(id, outside) {
		return Invalid(ReasonBadID, parameter)
	}
	return nil
}

// ARN is a parsed Amazon Resource Name.
type ARN struct{ Partition, Service, Region, Account, Resource string }

// ParseARN splits an ARN into its parts. Colons after the fifth belong to the resource.
func ParseARN(text string) (ARN, bool) {
	a, ok := arns.Parse(text)
	return ARN(a), ok
}

// parseQueueARN parses a queue ARN of any region or account. It must not allocate, because it runs for every copy of a
// publish.
func parseQueueARN(text string) (QueueARN, bool) {
	a, ok := arns.Parse(text)
	if !ok || a.Service != "sqs" || a.Region == "" || len(a.Account) != 12 || a.Resource == "" || strings.Contains(a.Resource, ":") {
		return QueueARN{}, false
	}
	return QueueARN{Region: a.Region, Account: a.Account, Name: a.Resource}, true
}

// queueOf parses a client-supplied queue ARN, and also enforces the length limits of the name and the ARN.
func queueOf(text string) (QueueARN, bool) {
	q, ok := parseQueueARN(text)
	return q, ok && len(q.Name) <= maxQueueName && len(text) <= maxQueueARN
}

// isQueueName reports whether name contains only characters that are allowed in queue names.
func isQueueName(name string) bool {
	bare := strings.TrimSuffix(name, FIFOSuffix)
	return bare != "" && !strings.ContainsFunc(bare, notNameRune)
}

// AppendSubscriptionARN appends the ARN of a subscription.
func AppendSubscriptionARN(dst []byte, topicARN string, id SubscriptionID) []byte {
	dst = append(append(dst, topicARN...), ':')
	return appendUUID(dst, id)
}

// String formats the ID as a UUID, which is the last part of the subscription's ARN.
func (id SubscriptionID) String() string { return string(appendUUID(nil, id)) }

// String formats the ID as a UUID.
func (id MessageID) String() string { return string(appendUUID(nil, id)) }

const hexDigits = "0123456789abcdef"

func appendUUID(dst []byte, id [16]byte) []byte {
	for i, b := range id {
		if i == 4 || i == 6 || i == 8 || i == 10 {
			dst = append(dst, '-')
		}
		dst = append(dst, hexDigits[b>>4], hexDigits[b&15])
	}
	return dst
}

// ParseSubscriptionID parses the UUID at the end of a subscription's ARN.
func ParseSubscriptionID(text string) (id SubscriptionID, ok bool) {
	if len(text) != 36 {
		return id, false
	}
	n := 0
	for i := 0; i < len(text); i++ {
		if i == 8 || i == 13 || i == 18 || i == 23 {
			if text[i] != '-' {
				return SubscriptionID{}, false
			}
			continue
		}
		digit := strings.IndexByte(hexDigits, text[i])
		if digit < 0 {
			return SubscriptionID{}, false
		}
		id[n/2] = id[n/2]<<4 | byte(digit)
		n++
	}
	return id, true
}

// FunctionName extracts the function name, including any version or alias, from a Lambda function ARN.
func FunctionName(arn string) (string, bool) {
	a, ok := arns.Parse(arn)
	name, isFunction := strings.CutPrefix(a.Resource, "function:")
	bare, qualifier, _ := strings.Cut(name, ":")
	return name, ok && isFunction && a.Service == "lambda" && len(arn) <= maxReference && bare != "" &&
		!strings.ContainsFunc(bare+strings.TrimPrefix(qualifier, "$"), notNameRune)
}
