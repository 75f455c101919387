package jepsen_test

import (
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
)

// rollFlags make nodes restart from snapshots, and make the deduplication window outlast a rolling restart.
var rollFlags = []string{"--test-mode", "--test-snapshot-entries", "500", "--test-dedup-window", "1h"}

// roll restarts nodes one at a time with the given binary, waiting for each to become ready.
func (c *trio) roll(executable string, nodes ...*fault.Node) {
	c.t.Helper()
	for _, n := range nodes {
		c.drain(n)
		startAs(c.t, executable, n)
	}
}

// drain stops a node with `holdfast drain`.
func (c *trio) drain(n *fault.Node) {
	c.t.Helper()
	c.recorder.Fault("drain") // clients notice this fault only if the machine stalls
	if code, said := command(c.t, n, "drain", "--wait", "1m"); code != 0 {
		c.t.Fatal(said)
	}
	expectExit(c.t, n, 0, time.Minute)
}

// expectUndisturbed fails the test if any client got an error or no response.
func expectUndisturbed(t *testing.T, operations []history.Operation) {
	t.Helper()
	expectNoErrors(t, operations)
	var slowest time.Duration
	for _, o := range operations {
		switch {
		case o.Outcome == history.Info, o.Outcome == history.Fail && o.Status == 0:
			t.Errorf("a client got no answer to %+v", o)
		case o.Kind == history.Send:
			slowest = max(slowest, o.Return-o.Call)
		}
	}
	t.Logf("the slowest send took %v", slowest)
}

// timers holds state that must survive a rolling restart: a visibility timeout, a deduplication window, and the retry
// schedule of a failing delivery.
type timers struct {
	t                    *testing.T
	hook                 *webhook
	handle               string
	accepting, delivered atomic.Bool
}

// newTimers must be called before the nodes are created, so that its HTTP endpoint outlives them.
func newTimers(t *testing.T) *timers {
	ts := &timers{t: t}
	ts.hook = startWebhook(t, func(w http.ResponseWriter, _ *http.Request, _ envelope) {
		if !ts.accepting.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		ts.delivered.Store(true)
	})
	return ts
}

func timedSend(id string) request {
	return sendRequest("timed.fifo", id, "MessageGroupId", "g", "MessageDeduplicationId", id)
}

func (ts *timers) start(n *fault.Node) {
	ts.t.Helper()
	b := callersOf(n)[0]
	insist(ts.t, b, createRequest("timed.fifo", object{"FifoQueue": "true", "VisibilityTimeout": "3600"}))
	insist(ts.t, b, timedSend("first"))
	received, err := b.call(queueRequest("ReceiveMessage", "timed.fifo"))
	testenv.Must(ts.t, err)
	ts.handle = between(received, `"ReceiptHandle":"`, `"`)
	ts.hook.subscribe(ts.t, b, "timed", "/timed", object{"numRetries": 100, "minDelayTarget": 1, "maxDelayTarget": 10})
	_, err = publishText(b, "timed", "text")
	testenv.Must(ts.t, err)
}

func (ts *timers) expectRunning(n *fault.Node) {
	ts.t.Helper()
	b := callersOf(n)[0]
	ts.accepting.Store(true)
	insist(ts.t, b, timedSend("first"))
	insist(ts.t, b, timedSend("second"))
	if got, err := drainQueue(b, "timed.fifo"); err != nil || len(got) > 0 {
		ts.t.Errorf("got %q, %v from a group whose first message is in flight", got, err)
	}
	insist(ts.t, b, queueRequest("DeleteMessage", "timed.fifo", "ReceiptHandle", ts.handle))
	if got, err := drainQueue(b, "timed.fifo"); err != nil || !slices.Equal(got, []string{"second"}) {
		ts.t.Errorf("got %q, %v, want the second message and no duplicate of the first", got, err)
	}
	awaitTrue(ts.t, "the next attempt of the delivery", ts.delivered.Load)
}

// expectNoDrain checks that `holdfast drain` fails on the node with an error that contains reason.
func expectNoDrain(t *testing.T, n *fault.Node, reason string) {
	t.Helper()
	if code, said := command(t, n, "drain"); code != 1 || !strings.Contains(said, reason) {
		t.Fatalf("drain: got exit %d, %q, want a refusal with %q", code, said, reason)
	}
}
