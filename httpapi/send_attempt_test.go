package httpapi_test

import (
	"net/http"
	"regexp"
	"slices"
	"testing"

	"holdfast.internal/raftfsm"
)

// attempting returns a copy of the actor that sends an SDK's retry headers, and a different trace header on each
// attempt.
func (a actor) attempting(invocation, attempt string) actor {
	a.proxy = func(r *http.Request) {
		r.Header["amz-sdk-invocation-id"], r.Header["amz-sdk-request"] = []string{invocation}, []string{attempt}
		r.Header.Set("X-Amzn-Trace-Id", "Root="+attempt)
	}
	return a
}

func TestSendAttempts(t *testing.T) {
	w := newWorld(t)
	w.do(raftfsm.SetSetting{Name: "send-retry-window", Value: "1h"})
	ids := func(a actor, action, members string) []string {
		response := a.post(sqsJSON, action, `{"QueueUrl":"`+worldQueue+`",`+members+`}`).expect(t, 200, "MessageId")
		return regexp.MustCompile(`"MessageId":"[^"]+"`).FindAllString(response.body, -1)
	}
	const (
		body   = `"MessageBody":"same"`
		value  = `{"DataType":"String","StringValue":"v"}`
		second = "attempt=2; max=3"
	)
	for _, tt := range []struct {
		invocation, attempt, members string
		once                         bool
	}{
		{"retry", second, body, true},
		{"with ttl", "ttl=20260101T000000Z; attempt=10; max=11", body, true},
		{"first again", "attempt=1", body, false},
		{"no number", "", body, false},
		{"bad number", "attempt=99999999999999999999", body, false},
		{"", second, body, false},
		{"other body", second, `"MessageBody":"else"`, false},
		{"other delay", second, body + `,"DelaySeconds":0`, false},
		{"other group", second, body + `,"MessageGroupId":"g"`, false},
		{"other attributes", second, body + `,"MessageAttributes":{"a":` + value + `}`, false},
		{"other system attributes", second, body + `,"MessageSystemAttributes":{"AWSTraceHeader":` + value + `}`, false},
	} {
		first := ids(w.full.attempting(tt.invocation, "attempt=1"), "SendMessage", body)
		if next := ids(w.full.attempting(tt.invocation, tt.attempt), "SendMessage", tt.members); slices.Equal(first, next) != tt.once {
			t.Errorf("%q: got %v and %v; stored once: want %t", tt.invocation, first, next, tt.once)
		}
	}

	const batch = `"Entries":[{"Id":"a",` + body + `},{"Id":"refused","MessageBody":""},{"Id":"b",` + body + `}]`
	first := ids(w.full.attempting("batch", "attempt=1"), "SendMessageBatch", batch)
	if next := ids(w.full.attempting("batch", second), "SendMessageBatch", batch); len(first) != 2 || first[0] == first[1] || !slices.Equal(first, next) {
		t.Errorf("batch: got %v and %v, want the same two ids", first, next)
	}
	for name, other := range map[string]actor{"sender": w.root.attempting("batch", second), "call": w.full.attempting("another", second)} {
		if slices.Equal(first, ids(other, "SendMessageBatch", batch)) {
			t.Errorf("the batch of another %s was not stored", name)
		}
	}
}
