// Package msgattr formats the system attributes of a received message, so that ReceiveMessage and the leader's workers
// report the same attributes.
package msgattr

import (
	"strconv"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sqs"
)

// Set is a set of message system attributes.
type Set uint16

const (
	senderID Set = 1 << iota
	sentTimestamp
	receiveCount
	firstReceiveTimestamp
	sequenceNumber
	deduplicationID
	groupID
	traceHeader
	deadLetterSource
	all Set = 1<<iota - 1
)

var byName = map[string]Set{
	"All":                              all,
	"SenderId":                         senderID,
	"SentTimestamp":                    sentTimestamp,
	"ApproximateReceiveCount":          receiveCount,
	"ApproximateFirstReceiveTimestamp": firstReceiveTimestamp,
	"SequenceNumber":                   sequenceNumber,
	"MessageDeduplicationId":           deduplicationID,
	"MessageGroupId":                   groupID,
	"AWSTraceHeader":                   traceHeader,
	"DeadLetterQueueSourceArn":         deadLetterSource,
}

// Parse returns the attributes that a name in a ReceiveMessage request selects.
func Parse(name string) (Set, bool) {
	s, ok := byName[name]
	return s, ok
}

// Of returns the system attributes that a received message has.
func Of(queue sqs.QueueKey, m *sqs.Received, c *sqs.Content) Set {
	s := all
	if !sqs.IsFIFO(queue.Name) {
		s &^= sequenceNumber | deduplicationID
	}
	if c.GroupID == "" {
		s &^= groupID
	}
	if c.TraceHeader == "" {
		s &^= traceHeader
	}
	if m.DeadLetterSource.Name == "" {
		s &^= deadLetterSource
	}
	return s
}

// Write calls text or number for each attribute in s, which must be a subset of the result of Of.
func (s Set) Write(scope arns.Scope, m *sqs.Received, c *sqs.Content, text func(name, value string), number func(name string, value int64)) {
	if s&senderID != 0 {
		text("SenderId", c.SenderID)
	}
	if s&sentTimestamp != 0 {
		number("SentTimestamp", int64(m.SentAt))
	}
	if s&receiveCount != 0 {
		number("ApproximateReceiveCount", int64(m.ReceiveCount))
	}
	if s&firstReceiveTimestamp != 0 {
		number("ApproximateFirstReceiveTimestamp", int64(m.FirstReceivedAt))
	}
	if s&groupID != 0 {
		text("MessageGroupId", c.GroupID)
	}
	if s&traceHeader != 0 {
		text("AWSTraceHeader", c.TraceHeader)
	}
	if s&sequenceNumber != 0 {
		text("SequenceNumber", SequenceNumber(m.SequenceNumber))
	}
	if s&deduplicationID != 0 {
		text("MessageDeduplicationId", deduplicationText(m, c))
	}
	if s&deadLetterSource != 0 {
		text("DeadLetterQueueSourceArn", scope.Queue(m.DeadLetterSource))
	}
}

func deduplicationText(m *sqs.Received, c *sqs.Content) string {
	if id, moved := c.DeduplicationIDNow(m.DeadLetterSource, m.Redriven); moved {
		return string(wire.AppendUUID(nil, id))
	}
	return c.DeduplicationID
}

// firstSequence is added to sequence numbers so that they have 20 digits and no leading zeros, as in AWS. The sum
// cannot overflow, because the state machine's counter stays below 2^63.
const firstSequence = 10_000_000_000_000_000_000

// SequenceNumber formats a sequence number as AWS does: 20 digits, so that string and numeric order agree.
func SequenceNumber(n uint64) string { return strconv.FormatUint(firstSequence+n, 10) }
