package raftfsm

import (
	"fmt"
	"unicode/utf8"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// targetSenderIDs are the SenderIds of the messages that rules and schedules send.
var targetSenderIDs = map[string]string{target.Events: "AIDAHOLDFASTEVENTS000", target.Scheduler: "AIDAHOLDFASTSCHEDULER"}

// senderOf returns the SenderId of a copy. If the record names an internal topic, the sender is a rule or schedule.
func senderOf(m *sns.Message) string {
	if service, _, ok := target.ParseTopicName(m.TopicARN); ok {
		return targetSenderIDs[service]
	}
	if isFromFunction(m) {
		return functionSenderID
	}
	return snsSenderID
}

// deadLetterText turns a target's payload into a valid SQS message body. Characters that SQS forbids become \u escapes,
// which leaves the meaning of a JSON text unchanged.
func deadLetterText(text []byte) []byte {
	if len(text) == 0 {
		return []byte(`""`)
	}
	if sqs.ValidText(text) {
		return text
	}
	escaped := make([]byte, 0, len(text))
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		if sqs.ValidText(text[:size]) {
			escaped = append(escaped, text[:size]...)
		} else {
			escaped = fmt.Appendf(escaped, `\u%04x`, r)
		}
		text = text[size:]
	}
	return escaped
}
