package cluster

import (
	"strings"
	"sync/atomic"
	"testing"

	"holdfast.internal/wal"
)

// fillLog sends 14 messages of 1 MiB, which fill more than three log segments, and takes a snapshot.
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

// Log retained during a snapshot transfer may have filled the disk, so a start frees it before writing anything.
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

// When free disk space falls below the reserve, the next disk check frees the retained log.
func TestScarceDiskGivesBackTheLog(t *testing.T) {
	t.Parallel()
	c := diskConfig(t)
	c.retainBytes = 1
	var free atomic.Int64
	free.Store(1 << 40)
	c.FreeDisk = func() (int64, error) { return free.Load(), nil }
	n := start(t, c)
	n.stores.Retention.Lowest = func() uint64 { return 1 } // simulate a member that is far behind
	createQueue(t, n)
	fillLog(t, n)
	free.Store(0)
	n.gauges.look()
	if got := n.stores.LogBytes(); got > 9<<20 {
		t.Errorf("after a look the log has %d bytes, want no more than two segments", got)
	}
}

// A node that is low on disk space drops log that no member needs, or the log could keep the disk low forever.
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

// The status reports the oldest entry on disk, even if Raft has deleted it, because traces and followers can read it.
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

// Restoring the node's own snapshot at startup does not pin the log.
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
