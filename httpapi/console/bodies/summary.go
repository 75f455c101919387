package bodies

import (
	"encoding/json"
	"errors"
	"io"
	"strings"
)

// SummaryInput is how many characters of a body Summarize needs to reach the payload of nested envelopes.
const SummaryInput = 4000

// Summary is a message body as a list shows it. Its strings are sanitized with Preview.
type Summary struct {
	Envelopes []string // a short description of each envelope, from the outside in
	Payload   string
}

func (s Summary) String() string {
	if len(s.Envelopes) == 0 {
		return s.Payload
	}
	return s.Payload + " (" + strings.Join(s.Envelopes, "; ") + ")"
}

// Summarize returns the payload of an SNS notification, EventBridge event or alarm notification, whose envelope alone
// would fill a preview. Any other body is its own payload. cut says that text is only the beginning of the body.
func Summarize(text string, cut bool) (s Summary) {
	for range MaxSteps {
		envelope, payload := openEnvelope(membersOf(text, cut))
		if envelope == "" {
			break
		}
		s.Envelopes, text, cut = append(s.Envelopes, Preview(envelope)), payload.text, payload.cut
	}
	s.Payload = Preview(text)
	if cut && !strings.HasSuffix(s.Payload, "…") {
		s.Payload += "…"
	}
	return s
}

// member is a value in a JSON object: the content of a string, or the JSON text of any other value.
type member struct {
	text string
	cut  bool
}

func openEnvelope(m map[string]member) (description string, payload member) {
	has := func(name string) bool { return m[name].text != "" }
	switch {
	case m["Type"].text == "Notification" && has("TopicArn") && has("Message"):
		arn := m["TopicArn"].text
		description = "topic " + arn[strings.LastIndex(arn, ":")+1:]
		if has("Subject") {
			description += ": " + m["Subject"].text
		}
		return description, m["Message"]
	case has("detail-type") && has("source") && has("detail"):
		return "event " + m["detail-type"].text + " from " + m["source"].text, m["detail"]
	case has("AlarmName") && has("NewStateValue") && has("NewStateReason"):
		return "alarm " + m["AlarmName"].text + " changed to " + m["NewStateValue"].text, m["NewStateReason"]
	}
	return "", member{}
}

// membersOf returns the members of a JSON object, or of its beginning if cut is set. It returns nil for malformed JSON,
// so that a summary does not hide the reason why consumers fail.
func membersOf(text string, cut bool) map[string]member {
	decoder := json.NewDecoder(strings.NewReader(text))
	if first, _ := decoder.Token(); first != json.Delim('{') || !cut && !json.Valid([]byte(text)) {
		return nil
	}
	members := map[string]member{}
	for decoder.More() {
		key, _ := decoder.Token()
		name, ok := key.(string)
		if !ok {
			break
		}
		rest := strings.TrimLeft(text[decoder.InputOffset():], ": \t\r\n")
		var value json.RawMessage
		switch err := decoder.Decode(&value); {
		case err == nil:
			members[name] = member{text: unquote(string(value))}
		case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF):
			members[name] = member{text: unquote(rest), cut: true}
			return members
		default:
			return nil
		}
	}
	return members
}

// unquote returns the content of a JSON string that may lack its end. It returns any other value unchanged.
func unquote(value string) (content string) {
	if !strings.HasPrefix(value, `"`) {
		return value
	}
	for drop := range min(len(value), len(`\u0000`)) { // the cut may have split an escape
		if json.Unmarshal([]byte(value[:len(value)-drop]+`"`), &content) == nil {
			break
		}
	}
	return content
}
