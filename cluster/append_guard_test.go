package cluster

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

func TestAppendThatBeginsInsideTheSnapshot(t *testing.T) {
	// The follower has a snapshot of entry 20 and the entries 21 to 25, all of term 3.
	for name, c := range map[string]struct {
		term, before, beforeTerm, last, commit uint64
		accepted                               bool
		wantLast, wantApplied                  uint64
	}{
		"repeated after a lost response": {3, 20, 3, 25, 25, true, 25, 25},
		"with more entries":              {3, 20, 3, 30, 28, true, 30, 28},
		"from before the snapshot":       {3, 10, 3, 30, 30, true, 30, 30},
		"from the first entry":           {3, 0, 0, 22, 22, true, 25, 22},
		"wholly inside":                  {3, 10, 3, 15, 25, true, 25, 20},
		"empty, with a later commit":     {4, 20, 3, 20, 25, true, 25, 20},
		"that replaces the log":          {4, 20, 3, 22, 22, true, 22, 22},
		"after another entry 20":         {4, 20, 2, 22, 22, false, 25, 20},
		"with another entry 20":          {4, 18, 3, 22, 22, false, 25, 20},
		"of a deposed leader":            {2, 10, 2, 15, 15, false, 25, 20},
		"after a gap":                    {3, 27, 3, 30, 30, false, 25, 20},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newGuarded(t)
				if ok, err := f.install(20, 3, strings.NewReader("20"), 2); !ok || !f.append(3, 20, 3, 25, 20) {
					t.Fatalf("install and append: got %v, %v", ok, err)
				}
				accepted := f.append(c.term, c.before, c.beforeTerm, c.last, c.commit)
				synctest.Wait()
				if last, applied := f.raft.LastIndex(), f.fsm.reached(); accepted != c.accepted || last != c.wantLast || applied != c.wantApplied {
					t.Errorf("got accepted %v, last %d, applied %d; want %v, %d, %d", accepted, last, applied, c.accepted, c.wantLast, c.wantApplied)
				}
			})
		})
	}
}

// The leader's first request after the snapshot times out, although the follower stores it.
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
	closingTransport
	requests chan raft.RPC
}

func (s snapshotCounter) Consumer() <-chan raft.RPC { return s.requests }

// countSnapshotsTo starts a node and counts the snapshots that it is sent. It takes no more
// requests after limit of them, so that a loop without pauses cannot stop virtual time.
func (c *nodes) countSnapshotsTo(i int, limit int32) *atomic.Int32 {
	c.t.Helper()
	c.isolate(i)
	g, count := c.start(i).group, new(atomic.Int32)
	inner := g.transport
	err := g.reopen(func() error {
		g.transport = func() guardedTransport {
			counter := snapshotCounter{inner().(closingTransport), make(chan raft.RPC)}
			go func() {
				for count.Load() < limit {
					select {
					case rpc := <-counter.closingTransport.Consumer():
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
