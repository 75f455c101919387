package jepsen_test

import (
	"testing"

	"holdfast.internal/jepsen/bench"
)

// NewLoad fails unless a first message passes the filter and reaches the queue.
func TestFilteredLoadsReachTheirQueue(t *testing.T) {
	shareMachine(t)
	options := bench.Options{Endpoints: []string{startNode(t).Endpoint()}, Connections: 1, Unmatched: 3}
	for _, phase := range []string{"put-events", "filtered-publish"} {
		load, err := bench.NewLoad(t.Context(), options, phase)
		if err != nil {
			t.Fatal(err)
		}
		if n, err := load.Steps[0](t.Context()); n != 1 || err != nil {
			t.Errorf("%s: got %d messages, error %v", phase, n, err)
		}
		load.Close()
	}
}
