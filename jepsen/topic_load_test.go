package jepsen_test

import (
	"testing"

	"holdfast.internal/jepsen/bench"
)

// The load generator builds these requests and scans the envelopes itself, so only a real node can validate them.
func TestTopicAndJSONLoadsCompleteACycle(t *testing.T) {
	shareMachine(t)
	options := bench.Options{Endpoints: []string{startNode(t).Endpoint()}, Connections: 1}
	for phase, want := range map[string]int{"topic-cycle": 10, "raw-topic-cycle": 10, "json-cycle": 1} {
		load, err := bench.NewLoad(t.Context(), options, phase)
		if err != nil {
			t.Fatal(err)
		}
		if n, err := load.Steps[0](t.Context()); n != want || err != nil {
			t.Errorf("%s: got %d messages, error %v; want %d", phase, n, err, want)
		}
		load.Close()
	}
}
