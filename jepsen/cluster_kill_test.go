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

// The leader is killed under load again and again, each time after all nodes have
// caught up. Clients of the other nodes notice latency, nothing else.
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
	for i := 0; i < kills || i < 4*kills && !enough(load.coverage()); i++ { // less happens on a slow machine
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

// failOver kills and restarts the leader, and returns for how long sends to probed failed to complete.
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
		time.Sleep(2 * time.Second) // of load
		w.expectOpen()
		c.restartAll()
		w.expectOpen()
	}
	load.judge(tolerance(10*time.Second, 15*time.Second)) // nobody was there
	w.expectClosed()
}

// windows are a lease, a delay and a deduplication window that began before a
// fault and end after it.
type windows struct {
	c       *trio
	ordered workload.Queue // holds a message that is leased, and knows its id
	delayed workload.Queue // holds a message that is delayed
	first   history.Operation
	ends    time.Time // of the lease and the delay, at the earliest
}

// onceOnly is sent twice, and stored once.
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
			var got struct{ Messages []any } // the SDK cannot ask for a timeout of 0
			if err := client.Call(t.Context(), "ReceiveMessage", map[string]any{"QueueUrl": q.URL, "VisibilityTimeout": 0}, &got); err != nil {
				t.Fatal(err)
			}
			if len(got.Messages) > 0 && time.Now().Before(w.ends) {
				t.Fatalf("n%d hands the message of %s out %v early", i+1, q.Name, time.Until(w.ends))
			}
		}
	}
}

// expectClosed waits until the lease and the delay have ended, which must not be
// late.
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
