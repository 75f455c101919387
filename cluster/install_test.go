package cluster

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/cluster/raftguard"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// sameState fails the test unless all running nodes have the same state digest.
func (c *nodes) sameState() {
	c.t.Helper()
	c.awaitApplied()
	want := c.list[c.leader()].FullDigest()
	for _, n := range c.list {
		if n == nil {
			continue
		}
		if got := n.FullDigest(); got != want {
			c.t.Errorf("digest of %s: got %x, want %x", n.config.NodeName, got, want)
		}
	}
}

// snapshot makes the leader take a snapshot and compact its log.
func (c *nodes) snapshot() {
	c.t.Helper()
	if err := c.list[c.leader()].group.raft.Load().Snapshot().Error(); err != nil {
		c.t.Fatal(err)
	}
}

// A leader dies with entries that no other node has. When it returns, the others can only send a snapshot, at an index
// that its log also has. The node must truncate its log, reopen Raft and install the snapshot.
func TestLeaderWithLostEntriesTakesSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		old := c.awaitLeader()
		createQueue(t, c.list[old])
		send(t, c.list[old], "first", 0)
		c.awaitApplied()
		last, term := c.list[old].group.raft.Load().LastIndex(), c.list[old].group.raft.Load().CurrentTerm()
		c.kill(old)
		c.await("another leader", 10*time.Second, func() bool { return c.leader() >= 0 })
		for range 5 {
			send(t, c.list[c.leader()], "second", 0)
		}
		c.snapshot()
		send(t, c.list[c.leader()], "third", 0)
		for i := range uint64(30) {
			if err := c.configs[old].InMemory.Log.StoreLog(&raft.Log{Index: last + 1 + i, Term: term, Type: raft.LogNoop}); err != nil {
				t.Fatal(err)
			}
		}
		before := c.start(old).group.raft.Load()
		c.await("raft is opened anew", 10*time.Second, func() bool { return c.list[old].group.raft.Load() != before })
		c.sameState()
		if d := receive(t, c.list[c.leader()], 0); len(d.Messages) != 1 || bodyOf(t, d.Messages[0]) != "first" {
			t.Errorf("got %+v, want the first message", d.Messages)
		}
		c.sameState()
	})
}

// When Raft is reopened in a running process, it starts from a snapshot and does not apply any entry twice.
func TestReopenedRaftGoesOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		createQueue(t, c.list[c.awaitLeader()])
		send(t, c.list[c.leader()], "before", 0)
		c.awaitApplied()
		if err := c.list[c.follower()].group.reopen(func() error { return nil }); err != nil {
			t.Fatal(err)
		}
		send(t, c.list[c.awaitLeader()], "after", 0)
		c.awaitReady()
		c.sameState()
	})
}

// load is a background workload that sends and receives messages on the leader.
type load struct {
	c       *nodes
	stopped chan struct{}
	workers sync.WaitGroup

	mu   sync.Mutex
	sent map[string]bool // keyed by the first 36 bytes of each body
}

// startLoad starts sending messages of 10 KiB to the leader and deleting every second message.
func startLoad(c *nodes, name string) *load {
	l := &load{c: c, stopped: make(chan struct{}), sent: map[string]bool{}}
	leader := c.list[c.awaitLeader()]
	for worker := range 4 {
		l.workers.Go(func() {
			for i := 0; ; i++ {
				select {
				case <-l.stopped:
					return
				case <-time.After(5 * time.Millisecond):
				}
				l.send(leader, fmt.Sprintf("%s-%d-%06d", name, worker, i))
			}
		})
	}
	return l
}

func (l *load) send(n *Node, id string) {
	id += strings.Repeat("x", 36-len(id))
	c, content := sendMessage(id+strings.Repeat("y", 10<<10), 0)
	if _, err := n.Do(l.c.t.Context(), c, content); err != nil {
		l.c.t.Errorf("send %s: %v", id, err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sent[id] = true
}

func (l *load) stop() map[string]bool {
	close(l.stopped)
	l.workers.Wait()
	return l.sent
}

// startDiskNodes starts three nodes on disk that retain as little log as possible after a snapshot.
func startDiskNodes(t *testing.T) *nodes {
	t.Helper()
	dirs := []string{t.TempDir(), t.TempDir(), t.TempDir()} // created first, to outlive the nodes
	c := newNodes(t, len(dirs))
	for i := range c.configs {
		c.configs[i].InMemory, c.configs[i].DataDir = nil, dirs[i]
		c.configs[i].DiskReserve, c.configs[i].retainBytes, c.configs[i].retainLimit = 1, 1, 1
	}
	for i := range c.list {
		c.start(i)
	}
	c.awaitReady()
	return c
}

// leaveBehind isolates a follower until it needs a snapshot to catch up. It returns the follower, its applied index,
// and the messages sent meanwhile.
func (c *nodes) leaveBehind() (follower int, has uint64, sent map[string]bool) {
	c.t.Helper()
	createQueue(c.t, c.list[c.awaitLeader()])
	c.awaitApplied()
	follower = c.follower()
	has = c.list[follower].machine.AppliedIndex()
	c.isolate(follower)
	l := startLoad(c, "before")
	time.Sleep(200 * time.Millisecond)
	sent = l.stop()
	for range 3 { // each message fills one log file
		send(c.t, c.list[c.leader()], strings.Repeat("z", 5<<20), 0)
	}
	c.snapshot()
	var e raft.Log
	if err := c.list[c.leader()].stores.Log.GetLog(has+1, &e); !errors.Is(err, raft.ErrLogNotFound) {
		c.t.Fatalf("entry %d at the leader: got %v, want it dropped", has+1, err)
	}
	return follower, has, sent
}

// checkBodies transfers leadership to node i, and checks that the node delivers every message in sent.
func (c *nodes) checkBodies(i int, sent map[string]bool) {
	c.t.Helper()
	n := c.list[i]
	c.await("the node leads", 30*time.Second, func() bool {
		if leader := c.leader(); leader >= 0 && leader != i {
			_ = c.list[leader].group.raft.Load().LeadershipTransferToServer(n.group.id, c.configs[i].Members[i].RaftAddress()).Error()
		}
		return n.group.leading.Load()
	})
	for {
		d, err := n.Receive(c.t.Context(), sqs.ReceiveMessage{Queue: queue, MaxMessages: 10, VisibilityTimeout: time.Hour}, 0, nil)
		if err != nil {
			c.t.Fatal(err)
		}
		if len(d.Messages) == 0 {
			break
		}
		for _, m := range d.Messages {
			delete(sent, bodyOf(c.t, m)[:36])
		}
	}
	if len(sent) > 0 {
		c.t.Errorf("messages that the node lacks: got %d, want none", len(sent))
	}
}

// After a long absence, a follower installs a snapshot and continues from the log, while sends go on.
func TestFollowerCatchesUpUnderLoad(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := startDiskNodes(t)
		follower, has, sent := c.leaveBehind()
		l := startLoad(c, "during")
		time.Sleep(50 * time.Millisecond)
		c.heal()
		c.await("the snapshot is there", time.Minute, func() bool {
			newest, err := raftguard.NewestSnapshot(c.list[follower].stores.Snapshots)
			return err == nil && newest.Index > has
		})
		time.Sleep(200 * time.Millisecond)
		for id := range l.stop() {
			sent[id] = true
		}
		c.awaitReady()
		c.sameState()
		c.checkBodies(follower, sent)
	})
}

// If the leader stalls while sending a snapshot, the follower abandons the transfer, and the next attempt succeeds.
func TestSenderPausedWithinSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startDiskNodes(t)
		follower, has, sent := c.leaveBehind()
		leader := c.leader()
		c.heal()
		staged := func() bool {
			found, _ := filepath.Glob(filepath.Join(c.configs[follower].DataDir, wal.SnapshotDir, "*.tmp"))
			return len(found) > 0
		}
		for end := time.Now().Add(time.Minute); !staged(); time.Sleep(time.Millisecond / 2) {
			if time.Now().After(end) {
				t.Fatal("no snapshot was staged within a minute")
			}
		}
		c.cut(leader, follower)
		c.await("it is given up", raftguard.SnapshotStall+time.Second, func() bool { return !staged() })
		newest, err := raftguard.NewestSnapshot(c.list[follower].stores.Snapshots)
		if err != nil || newest.Index > has {
			t.Fatalf("newest snapshot during the pause: got %d, %v, want none behind %d", newest.Index, err, has)
		}
		c.heal()
		c.awaitReady()
		c.sameState()
		c.checkBodies(follower, sent)
	})
}

// Raft limits an append by entry count, not by size, and uses a fixed timeout, which is a problem on a slow link.
func TestFollowerCatchesUpOverASlowLink(t *testing.T) {
	t.Parallel()
	inCluster(t, func(t *testing.T, c *nodes) {
		follower := c.follower()
		c.stop(follower)
		for range 70 { // too few entries to trigger a snapshot
			send(t, c.list[c.leader()], strings.Repeat("x", 1<<20), 0)
		}
		c.lan.slow(4 << 20)
		n := c.start(follower)
		leader := c.list[c.leader()]
		c.await("all applied", time.Minute, func() bool { return n.machine.AppliedIndex() == leader.machine.AppliedIndex() })
		c.lan.slow(0)
	})
}
