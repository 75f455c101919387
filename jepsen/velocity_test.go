package jepsen_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

// A move task respects its rate limit across a kill -9. It catches up on at most one second of missed work, and never
// exceeds the rate by more than 10%. In the long test the node restarts immediately, and no minute exceeds the rate by
// more than 2%.
func TestMoveTaskRateOverKill(t *testing.T) {
	requireAll(t)
	const rate = 100
	messages, kills, pause := 900, 1, 2*time.Second
	if testenv.Long() {
		messages, kills, pause = 9000, 2, 0
	}
	node := startNode(t, "--test-mode", "--test-snapshot-entries", "100")
	c := newClient(t, node)
	dead, back := createQueue(t, c, "dead", "300"), createQueue(t, c, "back", "300")
	from, err := c.ARN(t.Context(), dead)
	if err != nil {
		t.Fatal(err)
	}
	to, err := c.ARN(t.Context(), back)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.SetRedrivePolicy(t.Context(), back, from, 10); err != nil {
		t.Fatal(err)
	}
	fillNumbered(t, c, dead, messages)
	if err := c.StartMoveTask(t.Context(), from, to, rate); err != nil {
		t.Fatal(err)
	}
	for i := range kills {
		awaitMoved(t, c, from, messages*(i+1)/(kills+1))
		kill(t, node, c.Recorder)
		time.Sleep(pause)
		t.Logf("started again in %v", restart(t, node))
	}
	awaitMoveTask(t, c, from, messages)
	checkVelocity(t, movedAt(t, c, back, messages), rate)
}

// fillNumbered sends the given number of messages in batches of ten.
func fillNumbered(t *testing.T, c *workload.Client, q workload.Queue, messages int) {
	t.Helper()
	for sent := 0; sent < messages; sent += 10 {
		bodies := make([]string, 10)
		for i := range bodies {
			bodies[i] = fmt.Sprint("body ", sent+i)
		}
		for _, o := range c.SendBatch(t.Context(), q, bodies) {
			succeed(t, o)
		}
	}
}

// awaitMoved waits until the latest move task of source, which must be running, has moved at least `least` messages.
func awaitMoved(t *testing.T, c *workload.Client, source string, least int) {
	t.Helper()
	for ; ; time.Sleep(10 * time.Millisecond) {
		task := latestTask(t, c, source)
		if task.Status != "RUNNING" {
			t.Fatalf("got %+v, want it running", task)
		}
		if task.Moved >= least {
			return
		}
	}
}

// movedAt drains the destination queue of a move task and returns the sorted arrival times of its messages. A moved
// message is a new message with its own SentTimestamp.
func movedAt(t *testing.T, c *workload.Client, q workload.Queue, messages int) []time.Duration {
	t.Helper()
	var times []time.Duration
	for len(times) < messages {
		o := succeed(t, c.Receive(t.Context(), q, 10, history.QueueDefault, 0))
		if len(o.Messages) == 0 {
			t.Fatalf("got %d messages, want %d", len(times), messages)
		}
		for _, m := range o.Messages {
			times = append(times, time.Duration(m.SentAt)*time.Millisecond)
		}
	}
	slices.Sort(times)
	return times
}

// checkVelocity checks the rate in every one-second window that starts at a moved message. The long test also checks
// one-minute windows.
func checkVelocity(t *testing.T, times []time.Duration, rate int) {
	t.Helper()
	length := times[len(times)-1] - times[0]
	t.Logf("%d messages in %v", len(times), length)
	within := func(first int, window time.Duration) int {
		end, _ := slices.BinarySearch(times[first:], times[first]+window)
		return end
	}
	least, minutes := len(times), 0
	for i, at := range times {
		if n := within(i, time.Second); n > rate+rate/10 {
			t.Fatalf("%d messages in the second from %v on, want at most %d", n, at-times[0], rate+rate/10)
		}
		n := within(i, time.Minute)
		if most := rate * 60 * 102 / 100; n > most {
			t.Fatalf("%d messages in the minute from %v on, want at most %d", n, at-times[0], most)
		}
		if at+time.Minute <= times[len(times)-1] {
			least, minutes = min(least, n), minutes+1
		}
	}
	if minutes > 0 {
		t.Logf("the slowest minute has %d messages, of %d that the rate allows", least, rate*60)
	}
}
