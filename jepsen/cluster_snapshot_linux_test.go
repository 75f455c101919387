package jepsen_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// A follower stays down until the other nodes have compacted the log entries that it lacks. It rejoins under load,
// receives a snapshot, and must reach the same state as the others.
func TestClusterSnapshotForAFollower(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	disk, backlog, rate := int64(256<<20), int64(40<<20), int64(2<<20)
	if testenv.Long() {
		disk, backlog, rate = 12<<30, 5<<30, 30<<20
	}
	c, _ := startTrioOnDisksOf(t, disk, "--test-mode", "--test-snapshot-entries", "100")
	leader := c.leader()
	q := createQueue(t, c.client(leader), "backlog", "30")
	load := c.drive(timeout)
	away := c.Others(leader)[0]
	lacks := c.status(away).Groups[0].Applied + 1
	c.kill(away)
	rest := c.Others(away)
	sent, unknown := c.pour(t.Context(), q, rest, backlog, 1<<40)
	c.awaitLogFrom(leader, lacks+1)
	t.Logf("a snapshot is needed after %d messages", sent)

	ctx, cancel := context.WithCancel(t.Context())
	var flowing sync.WaitGroup
	flow := createQueue(t, c.unrecorded(leader), "flow", "30")
	flowing.Go(func() { c.flow(ctx, flow, rest, rate) })
	start := time.Now()
	if err := away.Launch(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := c.AwaitCaughtUp(c.within(20 * time.Minute)); err != nil {
		t.Fatal(err)
	}
	t.Logf("caught up %v after its start", time.Since(start))
	cancel()
	flowing.Wait()
	load.judge(tolerance(5*time.Second, 10*time.Second))
	c.awaitCaughtUp()
	for i, n := range c.Nodes() {
		o := succeed(t, c.unrecorded(n).Count(t.Context(), q))
		if int64(o.Visible) < sent || int64(o.Visible) > sent+unknown {
			t.Errorf("n%d: %d messages, want %d, and perhaps %d more", i+1, o.Visible, sent, unknown)
		}
	}
}

// awaitLogFrom sends messages until the first index in the node's log is at least index.
func (c *trio) awaitLogFrom(n *fault.Node, index uint64) {
	c.t.Helper()
	q := createQueue(c.t, c.unrecorded(n), "filler", "30")
	for end := time.Now().Add(time.Minute); ; {
		first := c.status(n).Groups[0].First
		if first >= index {
			return
		}
		if time.Now().After(end) {
			c.t.Fatalf("the log begins at %d, want %d: the follower needs no snapshot", first, index)
		}
		c.pour(c.t.Context(), q, []*fault.Node{n}, 10*pourBody*pourBatch, 1<<40) // more entries trigger the next snapshot
	}
}
