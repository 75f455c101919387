package jepsen_test

import (
	"slices"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

// The leader is killed repeatedly under load, each time after all nodes have caught up. Clients of the other nodes may
// see higher latency, but no errors.
func TestClusterKillLeader(t *testing.T) {
	shareMachine(t)
	kills := 4
	switch {
	case testenv.Long():
		kills = 50
	case shortened(t):
		kills = 2
	}
	c := startTrio(t, "--test-mode", "--test-snapshot-entries", "2000")
	probed := createQueue(t, c.client(c.leader()), "probed", "30")
	load := c.drive(timeout)
	enough := func(c checker.Coverage) bool {
		return c.Sent >= 20*kills && c.AcrossFaults >= kills && c.LeasesAcross >= kills/2
	}
	for i := 0; i < kills || i < 4*kills && !enough(load.coverage()); i++ { // a slow machine may need extra kills for enough coverage
		if outage := c.failOver(probed); outage > timeout {
			t.Errorf("no send succeeded for %v after a kill, longer than clients wait", outage)
		}
	}
	coverage := load.judge(tolerance(3*time.Second, 10*time.Second))
	expectNoErrors(t, c.recorder.Operations())
	if !enough(coverage) {
		t.Errorf("the run proves too little: %s", coverage)
	}
}

// BenchmarkFailover measures, under load, the time from SIGKILL of the leader to the first
// acknowledged send. The targets are a median below 1 s and a maximum below 2 s.
func BenchmarkFailover(b *testing.B) {
	c := startTrio(b, "--test-mode", "--test-snapshot-entries", "2000")
	probed := createQueue(b, c.client(c.leader()), "probed", "30")
	c.drive(timeout)
	var outages []time.Duration
	for b.Loop() {
		outages = append(outages, c.failOver(probed))
	}
	slices.Sort(outages)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(outages[len(outages)/2].Milliseconds()), "median-ms")
	b.ReportMetric(float64(outages[len(outages)-1].Milliseconds()), "max-ms")
}

// failOver kills and restarts the leader, and returns how long sends to the queue probed were unavailable.
func (c *trio) failOver(probed workload.Queue) time.Duration {
	c.t.Helper()
	leader := c.leader()
	outage := c.outage(probed, c.Others(leader), func() { c.kill(leader) })
	c.restart(leader)
	return outage
}

// All nodes are killed at once, under load.
func TestClusterKillAll(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	kills := 2
	if testenv.Long() {
		kills = 30
	}
	c := startTrio(t, "--test-mode", "--test-snapshot-entries", "1000")
	w := c.newWindows()
	load := c.drive(timeout)
	for range kills {
		time.Sleep(2 * time.Second) // let the load run
		w.expectOpen()
		c.restartAll()
		w.expectOpen()
	}
	load.judge(tolerance(10*time.Second, 15*time.Second)) // messages may be late because all nodes were down
	w.expectClosed()
}

// windows holds a visibility timeout, a delay and a deduplication window that start before a fault and end after it.
type windows struct {
	c       *trio
	ordered workload.Queue // holds an in-flight message and its deduplication ID
	delayed workload.Queue // holds a delayed message
	first   history.Operation
	ends    time.Time // earliest end of the visibility timeout and the delay
}

// onceOnly is sent repeatedly, and deduplication must store it only once.
var onceOnly = workload.FIFOMessage{Body: "once", Group: "group", DedupID: "id"}

func (c *trio) newWindows() *windows {
	c.t.Helper()
	client := c.unrecorded(c.leader())
	w := &windows{c: c, ordered: createFIFO(c.t, client, "ordered.fifo", "30", "queue"), delayed: createQueue(c.t, client, "delayed", "30")}
	length := 15 * time.Second
	if testenv.Long() {
		length = 4 * time.Minute
	}
	w.ends = time.Now().Add(length)
	w.first = succeed(c.t, client.SendFIFO(c.t.Context(), w.ordered, onceOnly)[0])
	succeed(c.t, client.Receive(c.t.Context(), w.ordered, 1, length, 0))
	succeed(c.t, client.Send(c.t.Context(), w.delayed, "later", length))
	return w
}

// expectOpen checks, on all nodes, that no window has ended early.
func (w *windows) expectOpen() {
	t := w.c.t
	t.Helper()
	for i, n := range w.c.Nodes() {
		client := w.c.unrecorded(n)
		again := succeed(t, client.SendFIFO(t.Context(), w.ordered, onceOnly)[0])
		if again.MessageID != w.first.MessageID {
			t.Fatalf("n%d does not know the deduplication id any more", i+1)
		}
		for _, q := range []workload.Queue{w.ordered, w.delayed} {
			var got struct{ Messages []any } // use a raw call, because the SDK cannot send a VisibilityTimeout of 0
			if err := client.Call(t.Context(), "ReceiveMessage", map[string]any{"QueueUrl": q.URL, "VisibilityTimeout": 0}, &got); err != nil {
				t.Fatal(err)
			}
			if len(got.Messages) > 0 && time.Now().Before(w.ends) {
				t.Fatalf("n%d hands the message of %s out %v early", i+1, q.Name, time.Until(w.ends))
			}
		}
	}
}

// expectClosed waits for the visibility timeout and the delay to end, and checks that both messages appear on time.
func (w *windows) expectClosed() {
	t := w.c.t
	t.Helper()
	client := w.c.unrecorded(w.c.leader())
	time.Sleep(time.Until(w.ends))
	for _, q := range []workload.Queue{w.ordered, w.delayed} {
		if got := succeed(t, client.Receive(t.Context(), q, 1, 30*time.Second, 5*time.Second)); len(got.Messages) != 1 {
			t.Errorf("%s hands out %d messages %v after the end of the window, want 1", q.Name, len(got.Messages), time.Since(w.ends))
		}
	}
	count := succeed(t, client.Count(t.Context(), w.ordered))
	if count.Visible != 0 || count.InFlight != 1 {
		t.Errorf("%d visible and %d in flight, want the one that was sent once", count.Visible, count.InFlight)
	}
}
