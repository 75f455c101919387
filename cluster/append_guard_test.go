package cluster

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/cluster/raftguard"
)

// The leader's first append after a snapshot install times out, although the follower stores the entries.
func TestSlowSyncAfterASnapshotInstall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startOnModelDisks(t, 3)
		leader := c.leader()
		follower, third := c.others(leader)
		c.stop(follower)
		sendMany(t, c.list[leader], queue, "in the snapshot", 5)
		c.snapshot()
		send(t, c.list[leader], "after it", 0)
		var slowed atomic.Bool
		disk, snapshot := c.disk(follower), snapshotIndex(c.list[leader].group.raft.Load())
		disk.delay = func() {
			if disk.written() > snapshot && !slowed.Swap(true) {
				time.Sleep(raftIOTimeout + 500*time.Millisecond)
			}
		}
		sent := c.countSnapshotsTo(follower, 20)
		c.await("the slow sync", 30*time.Second, slowed.Load)
		c.kill(third)
		c.expectService()
		if got := sent.Load(); got != 1 {
			t.Errorf("the snapshot was sent %d times, want once", got)
		}
	})
}

// snapshotCounter is a transport that counts the snapshots that it receives.
type snapshotCounter struct {
	raftguard.Transport
	requests chan raft.RPC
}

func (s snapshotCounter) Consumer() <-chan raft.RPC { return s.requests }

// countSnapshotsTo starts node i and counts the snapshots sent to it. After limit snapshots the node accepts no more
// requests, so that a busy retry loop cannot stop virtual time.
func (c *nodes) countSnapshotsTo(i int, limit int32) *atomic.Int32 {
	c.t.Helper()
	c.isolate(i)
	g, count := c.start(i).group, new(atomic.Int32)
	inner := g.transport
	err := g.reopen(func() error {
		g.transport = func() raftguard.Transport {
			counter := snapshotCounter{inner(), make(chan raft.RPC)}
			go func() {
				for count.Load() < limit {
					select {
					case rpc := <-counter.Transport.Consumer():
						if _, ok := rpc.Command.(*raft.InstallSnapshotRequest); ok {
							count.Add(1)
						}
						select {
						case counter.requests <- rpc:
						case <-c.t.Context().Done():
						}
					case <-c.t.Context().Done():
						return
					}
				}
			}()
			return counter
		}
		return nil
	})
	if err != nil {
		c.t.Fatal(err)
	}
	c.heal()
	return count
}
