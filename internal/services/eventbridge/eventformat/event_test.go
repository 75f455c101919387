package eventformat_test

import (
	"encoding/json"
	"strings"
	"testing"

	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func TestEventKeepsTheTextOfItsDetail(t *testing.T) {
	e := eventformat.Event{
		ID: "id", DetailType: "Order <placed>", Source: "shop", Account: "000000000000", Region: "us-east-1",
		Time: 1_700_000_000_999, Resources: []string{"a", "b"},
		Detail: " {\n\t\"z\" : 12345678901234567890123, \"a\": [1.50, 1E3],\r\"s\": \"a \\\" b\\\\\", \"é\": \"\\u00e9 \" } ",
	}
	const want = `{"version":"0","id":"id","detail-type":"Order <placed>","source":"shop","account":"000000000000",` +
		`"time":"2023-11-14T22:13:20Z","region":"us-east-1","resources":["a","b"],` +
		`"detail":{"z":12345678901234567890123,"a":[1.50,1E3],"s":"a \" b\\","é":"\u00e9 "}}`
	if got := string(e.Append(nil)); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestEventIsAValidMessageWithAnyCharacters(t *testing.T) {
	const text = "\"\\\x00\n\x7f é😀\ufffe\uffff"
	detail, _ := json.Marshal(map[string]string{text: text})
	e := eventformat.Event{Source: text, DetailType: "\xff", Resources: []string{text}, Detail: string(detail)}
	body := e.Append(nil)
	var got struct {
		Source     string
		DetailType string `json:"detail-type"`
		Resources  []string
		Detail     map[string]string
	}
	if err := json.Unmarshal(body, &got); err != nil || !sqs.ValidText(body) {
		t.Fatalf("%q: %v", body, err)
	}
	if got.Source != text || got.DetailType != "\ufffd" || got.Resources[0] != text || got.Detail[text] != text {
		t.Errorf("got %q", got)
	}
}

func TestValidDetailIsAnObjectThatPatternsCanRead(t *testing.T) {
	nested := func(depth int) string { return strings.Repeat(`{"a":`, depth) + "1" + strings.Repeat("}", depth) }
	pattern, _ := sns.ParseEventPattern(`{"version":["0"]}`)
	for _, detail := range []string{`{}`, " \n{\"a\":[null]} ", nested(999)} {
		e := eventformat.Event{Detail: detail}
		if matched, _ := pattern.Match(sns.NewPayload(nil, string(e.Append(nil)))); !matched || !eventformat.ValidDetail(detail) {
			t.Errorf("%.40q: not valid, or not matched", detail)
		}
	}
	for _, detail := range []string{``, ` `, `[]`, `"{}"`, `null`, `{`, `{} {}`, `{},"source":"x"`, `{"a":01}`, "{\"a\":\"\xff\"}", "{\"a\":\"\n\"}", nested(1000)} {
		if eventformat.ValidDetail(detail) {
			t.Errorf("%.40q: valid", detail)
		}
	}
}

func TestScheduledEvents(t *testing.T) {
	const rule, schedule = "arn:aws:events:eu-west-1:111122223333:rule/r", "arn:aws:scheduler:eu-west-1:111122223333:schedule/default/s"
	want := func(source, arn, detail string) string {
		return `{"version":"0","id":"id","detail-type":"Scheduled Event","source":"` + source + `","account":"111122223333",` +
			`"time":"1970-01-01T00:01:00Z","region":"eu-west-1","resources":["` + arn + `"],"detail":` + detail + `}`
	}
	if got := string(eventformat.RuleEvent("id", rule, 60_000)); got != want("aws.events", rule, `{}`) {
		t.Errorf("rule: got %s", got)
	}
	if got := string(eventformat.ScheduleEvent("id", schedule, 60_000)); got != want("aws.scheduler", schedule, `"{}"`) {
		t.Errorf("schedule: got %s", got)
	}
}
