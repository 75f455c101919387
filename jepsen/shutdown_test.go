package jepsen_test

import (
	"context"
	"net/http"
	"sync"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

// awaitParked waits until exactly want long polls are waiting on the node.
func awaitParked(t *testing.T, n *fault.Node, want int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	for got := 0; ; {
		s, err := n.Status(ctx)
		if err != nil {
			t.Fatalf("%d polls parked, want %d: %v", got, want, err)
		}
		if got = s.Groups[0].ParkedPolls; got == want {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// On a graceful stop, a node completes its long polls, exits promptly, and leaves in-flight messages unchanged.
func TestGracefulStop(t *testing.T) {
	requireAll(t)
	const polls = 500
	away := 2 * time.Second
	if testenv.Long() {
		away = 40 * time.Second
	}
	node := startNode(t)
	client := newClient(t, node)
	held := createQueue(t, client, "held", "300")
	for _, body := range []string{"extend", "delete", "release"} {
		send(t, client, held, body)
	}
	handles := map[string]string{}
	for _, m := range receive(t, client, held, 3, 0) {
		handles[m.Body] = m.Handle
	}
	idle := createQueue(t, client, "idle", "30")

	returned := make([]time.Time, polls)
	responses := make([]history.Operation, polls)
	var parked sync.WaitGroup
	for i := range polls {
		c := &workload.Client{Endpoint: client.Endpoint, Recorder: client.Recorder, HTTP: &http.Client{Transport: &http.Transport{}}}
		parked.Go(func() {
			responses[i] = c.Receive(context.WithoutCancel(t.Context()), idle, 10, history.QueueDefault, 20*time.Second)
			returned[i] = time.Now()
			c.HTTP.CloseIdleConnections()
		})
	}
	awaitParked(t, node, polls)

	asked := time.Now()
	took := stop(t, node)
	parked.Wait()
	if took > timeout {
		t.Errorf("stopping took %v: it waited for the polls to expire", took)
	}
	for i, o := range responses {
		if o.Outcome != history.OK || len(o.Messages) > 0 {
			t.Errorf("poll %d: %s, status %d, %s, %d messages", i, o.Outcome, o.Status, o.Error, len(o.Messages))
		}
		if d := returned[i].Sub(asked); d > 10*time.Second {
			t.Errorf("poll %d came back after %v: the stop did not end it", i, d)
		}
	}

	time.Sleep(away) // visibility timeouts keep running while the node is down
	restart(t, node)
	succeed(t, client.Change(t.Context(), held, handles["extend"], 600*time.Second))
	succeed(t, client.Delete(t.Context(), held, handles["delete"]))
	receive(t, client, held, 0, 0)
	succeed(t, client.Change(t.Context(), held, handles["release"], 0))
	if m := receive(t, client, held, 1, 5*time.Second)[0]; m.Body != "release" || m.Count != 2 {
		t.Errorf("got %s with count %d, want release with count 2", m.Body, m.Count)
	}
	if c := succeed(t, client.Count(t.Context(), held)); c.Visible != 0 || c.InFlight != 2 || c.Delayed != 0 {
		t.Errorf("%d visible, %d in flight, %d delayed; want 0, 2, 0", c.Visible, c.InFlight, c.Delayed)
	}
}

// A receipt handle works the same after a kill as before, and only on its own queue.
func TestHandleSurvivesRestart(t *testing.T) {
	shareMachine(t)
	node := startNode(t)
	client := newClient(t, node)
	q := createQueue(t, client, "q", "300")
	other := createQueue(t, client, "other", "300")
	send(t, client, q, "a")
	send(t, client, q, "b")
	first := receive(t, client, q, 2, 0)
	kill(t, node, client.Recorder)
	restart(t, node)

	succeed(t, client.Change(t.Context(), q, first[0].Handle, 0))
	again := receive(t, client, q, 1, 5*time.Second)[0]
	if again.MessageID != first[0].MessageID || again.Count != 2 || again.FirstAt != first[0].FirstAt || again.Handle == first[0].Handle {
		t.Errorf("got %+v after %+v", again, first[0])
	}
	kill(t, node, client.Recorder)
	restart(t, node)
	if o := client.Delete(t.Context(), other, first[1].Handle); o.Outcome != history.Fail || o.Error != "ReceiptHandleIsInvalid" {
		t.Errorf("handle of another queue: %s, %s", o.Outcome, o.Error)
	}
	damaged := []byte(first[1].Handle)
	damaged[len(damaged)/2] ^= 1
	if o := client.Delete(t.Context(), q, string(damaged)); o.Outcome != history.Fail || o.Error != "ReceiptHandleIsInvalid" {
		t.Errorf("damaged handle: %s, %s", o.Outcome, o.Error)
	}
	if c := succeed(t, client.Count(t.Context(), q)); c.InFlight != 2 {
		t.Errorf("%d in flight, want 2", c.InFlight)
	}
	succeed(t, client.Delete(t.Context(), q, first[0].Handle)) // a later receive superseded this handle, but it still works
	succeed(t, client.Delete(t.Context(), q, first[1].Handle))
	if c := succeed(t, client.Count(t.Context(), q)); c.Visible+c.InFlight+c.Delayed != 0 {
		t.Errorf("%d visible, %d in flight, %d delayed; want none", c.Visible, c.InFlight, c.Delayed)
	}
}
