// Package eventformat writes the JSON of EventBridge events. It is deterministic and does no I/O, and its output is
// always a valid SQS message body.
package eventformat

import (
	"strings"
	"time"
	"unicode/utf8"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/jsonscan"
)

// Event is an event on an event bus. See "AWS service event metadata" in the EventBridge user guide.
type Event struct {
	ID, DetailType, Source, Account, Region string

	Time      int64 // Unix milliseconds; written in whole seconds
	Resources []string
	Detail    string // valid JSON; see ValidDetail
}

// ValidDetail reports whether text is a UTF-8 JSON object that stays within the nesting limit inside an event.
func ValidDetail(text string) bool {
	depth, err := jsonscan.Check(text)
	return err == nil && depth < jsonscan.MaxDepth && strings.HasPrefix(strings.TrimLeft(text, " \t\r\n"), "{") && utf8.ValidString(text)
}

// Append appends the event's JSON, with members in the same order as AWS. Whitespace between the tokens of Detail is
// removed; its numbers, escapes and key order are preserved.
func (e *Event) Append(dst []byte) []byte {
	dst = AppendString(append(dst, `{"version":"0","id":`...), e.ID)
	dst = AppendString(append(dst, `,"detail-type":`...), e.DetailType)
	dst = AppendString(append(dst, `,"source":`...), e.Source)
	dst = AppendString(append(dst, `,"account":`...), e.Account)
	dst = time.UnixMilli(e.Time).UTC().AppendFormat(append(dst, `,"time":"`...), time.RFC3339)
	dst = AppendString(append(dst, `","region":`...), e.Region)
	dst = append(dst, `,"resources":[`...)
	for i, resource := range e.Resources {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = AppendString(dst, resource)
	}
	dst = jsonscan.AppendCompact(append(dst, `],"detail":`...), EscapeNoncharacters(e.Detail))
	return append(dst, '}')
}

// RuleEvent returns the event that a scheduled rule emits. scheduled is the occurrence's time in Unix milliseconds.
func RuleEvent(id, ruleARN string, scheduled int64) []byte {
	return scheduledEvent(id, RuleSource, ruleARN, scheduled, `{}`)
}

// ScheduleEvent returns the event that a schedule without Input emits. As in AWS, its detail is a JSON string.
func ScheduleEvent(id, scheduleARN string, scheduled int64) []byte {
	return scheduledEvent(id, "aws.scheduler", scheduleARN, scheduled, `"{}"`)
}

func scheduledEvent(id, source, arn string, scheduled int64, detail string) []byte {
	parts, _ := arns.Parse(arn)
	e := Event{
		ID: id, DetailType: ScheduledEvent, Source: source, Account: parts.Account, Region: parts.Region,
		Time: scheduled, Resources: []string{arn}, Detail: detail,
	}
	return e.Append(make([]byte, 0, 256+len(arn)))
}

// EscapeNoncharacters escapes U+FFFE and U+FFFF in a JSON text. They are the only characters that
// JSON allows and SQS does not.
func EscapeNoncharacters(text string) string {
	return strings.ReplaceAll(strings.ReplaceAll(text, "\ufffe", `\ufffe`), "\uffff", `\uffff`)
}

// AppendString appends a JSON string. Bytes that are not UTF-8 become U+FFFD.
func AppendString(dst []byte, text string) []byte {
	const hex = "0123456789abcdef"
	dst = append(dst, '"')
	for _, c := range text {
		switch {
		case c == '"' || c == '\\':
			dst = append(dst, '\\', byte(c))
		case c < ' ' || c == 0xfffe || c == 0xffff:
			dst = append(dst, '\\', 'u', hex[c>>12], hex[c>>8&15], hex[c>>4&15], hex[c&15])
		default:
			dst = utf8.AppendRune(dst, c)
		}
	}
	return append(dst, '"')
}
