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

// senderOf is the SenderId of a copy. A target's record names an internal topic.
func senderOf(m *sns.Message) string {
	if service, _, ok := target.ParseTopicName(m.TopicARN); ok {
		return targetSenderIDs[service]
	}
	return snsSenderID
}

// deadLetterText makes a target's body fit for a queue. Characters that a message must not have
// become \u escapes, which leaves the meaning of a JSON text unchanged.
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
