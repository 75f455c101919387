package cluster

import (
	"strings"
	"sync/atomic"
	"testing"

	"holdfast.internal/wal"
)

// fillLog sends 14 messages of a MiB, more than three segments of the
// log, and takes a snapshot.
func fillLog(t *testing.T, n *Node) {
	t.Helper()
	for range 14 {
		send(t, n, strings.Repeat("x", 1<<20), 0)
	}
	if err := n.group.raft.Load().Snapshot().Error(); err != nil {
		t.Fatal(err)
	}
	if got := n.stores.LogBytes(); got < 14<<20 {
		t.Fatalf("the log has %d bytes, want all that was sent", got)
	}
}

// What a log has grown to while a snapshot was being sent may have filled the disk:
// a start gives it back before anything is written.
func TestStartGivesBackTheLog(t *testing.T) {
	t.Parallel()
	c := diskConfig(t)
	n := start(t, c)
	createQueue(t, n)
	fillLog(t, n)
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	c.retainBytes, c.retainLimit = 1, 1
	n = start(t, c)
	if got := n.stores.LogBytes(); got > 9<<20 {
		t.Errorf("after a start the log has %d bytes, want no more than two segments", got)
	}
	if d := receive(t, n, 0); len(d.Messages) != 1 {
		t.Errorf("got %d messages, want 1", len(d.Messages))
	}
}

// A disk below its reserve has the log given back at the next look.
func TestScarceDiskGivesBackTheLog(t *testing.T) {
	t.Parallel()
	c := diskConfig(t)
	c.retainBytes = 1
	var free atomic.Int64
	free.Store(1 << 40)
	c.FreeDisk = func() (int64, error) { return free.Load(), nil }
	n := start(t, c)
	n.stores.Retention.Lowest = func() uint64 { return 1 } // a member that is far behind
	createQueue(t, n)
	fillLog(t, n)
	free.Store(0)
	n.gauges.look()
	if got := n.stores.LogBytes(); got > 9<<20 {
		t.Errorf("after a look the log has %d bytes, want no more than two segments", got)
	}
}

// Otherwise the log alone could keep a disk below its reserve for good.
func TestScarceDiskKeepsNoLogThatNoMemberNeeds(t *testing.T) {
	t.Parallel()
	c := diskConfig(t)
	var free atomic.Int64
	free.Store(1 << 40)
	c.FreeDisk = func() (int64, error) { return free.Load(), nil }
	n := start(t, c)
	createQueue(t, n)
	fillLog(t, n)
	before := n.stores.LogBytes()
	free.Store(0)
	n.gauges.look()
	if got := n.stores.LogBytes(); before <= 9<<20 || got > 9<<20 {
		t.Errorf("the log has shrunk from %d to %d bytes, want no more than two segments", before, got)
	}
}

// The status tells what is on disk, for that is what a trace can see and a follower
// can get, though raft has deleted some of it.
func TestStatusShowsTheOldestEntryOnDisk(t *testing.T) {
	t.Parallel()
	n := start(t, diskConfig(t))
	createQueue(t, n)
	send(t, n, "kept", 0)
	if err := n.stores.Log.DeleteRange(1, 2); err != nil {
		t.Fatal(err)
	}
	if raftFirst, err := n.stores.Log.FirstIndex(); err != nil || raftFirst != 3 {
		t.Fatalf("raft's log begins with entry %d, %v, want 3", raftFirst, err)
	}
	if got := n.Status().Groups[0].First; got != 1 {
		t.Errorf("got entry %d as the first, want 1", got)
	}
}

// A node that restores its own snapshot pins nothing.
func TestOwnSnapshotPinsNothing(t *testing.T) {
	t.Parallel()
	c := diskConfig(t)
	n := start(t, c)
	createQueue(t, n)
	send(t, n, "kept", 0)
	if err := n.group.raft.Load().Snapshot().Error(); err != nil {
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	n = start(t, c)
	if got := n.stores.Retention.Needed().Pinned; got != wal.Nothing {
		t.Errorf("pinned: got the log from %d on, want nothing", got)
	}
	if d := receive(t, n, 0); len(d.Messages) != 1 {
		t.Errorf("got %d messages, want 1", len(d.Messages))
	}
}
