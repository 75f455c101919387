package bodies

import (
	"encoding/json"
	"strings"
	"testing"
)

const orderEvent = `{"version":"0","detail-type":"Order placed","source":"shop","resources":[],"detail":{"note":"a\u003cb"}}`

func notificationOf(message string) string {
	quoted, _ := json.Marshal(message)
	return `{ "Type" : "Notification", "TopicArn" : "arn:aws:sns:r:1:news", "Message" : ` + string(quoted) + `, "Signature" : "x" }`
}

func TestSummarizeShowsThePayload(t *testing.T) {
	for body, want := range map[string]string{
		"plain":                    "plain",
		`{"detail":{}}`:            `{"detail":{}}`,
		orderEvent + "}":           orderEvent + "}",
		orderEvent:                 `{"note":"a\u003cb"} (event Order placed from shop)`,
		notificationOf("a\u202E"):  "a⟨U+202E⟩ (topic news)",
		notificationOf(orderEvent): `{"note":"a\u003cb"} (topic news; event Order placed from shop)`,
		notificationOf(`{"AlarmName":"a\u202E","NewStateValue":"OK","NewStateReason":"Drained."}`): "Drained. (topic news; alarm a⟨U+202E⟩ changed to OK)",
	} {
		if got := Summarize(body, false).String(); got != want {
			t.Errorf("%s: got %s, want %s", body, got, want)
		}
	}
}

func TestSummarizeAcceptsABodyThatIsCutAnywhere(t *testing.T) {
	const detail = `{"note":"<\u003c"}`
	body := notificationOf(`{"detail-type":"t","source":"s","detail":` + detail + `}`)
	for end := range len(body) {
		got := Summarize(body[:end], true)
		if end <= strings.Index(body, "note") {
			continue
		}
		start, marked := strings.CutSuffix(got.Payload, "…")
		if len(got.Envelopes) != 2 || !strings.HasPrefix(detail, start) || marked == (start == detail) {
			t.Errorf("%s: got %s", body[:end], got)
		}
	}
}
