package raftguard

import (
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// A follower that has been sent two snapshots without accepting an entry is sent the next one after
// a pause, which doubles from minResendPause to maxResendPause.
const (
	minResendPause = time.Second
	maxResendPause = 16 * time.Second
	resendPoll     = 50 * time.Millisecond
)

// SnapshotBackoff delays and logs repeated snapshots to a follower that does not catch up. Raft v1.8.0 backs off only
// after a failed transfer. It is safe for concurrent use.
type SnapshotBackoff struct {
	elapsed func() time.Duration
	nameOf  func(raft.ServerID) string
	log     *slog.Logger

	mu   sync.Mutex
	sent map[raft.ServerID]snapshotsSent
}

// snapshotsSent counts the snapshots that a follower was sent since it last accepted an entry.
type snapshotsSent struct {
	term  uint64
	count int
	pause time.Duration
	until time.Duration // end of the pause, on the SnapshotBackoff.elapsed clock
}

// NewSnapshotBackoff returns a backoff to be shared by a node's guards. nameOf gives a follower's name for logging.
func NewSnapshotBackoff(elapsed func() time.Duration, nameOf func(raft.ServerID) string, log *slog.Logger) *SnapshotBackoff {
	return &SnapshotBackoff{elapsed: elapsed, nameOf: nameOf, log: log, sent: map[raft.ServerID]snapshotsSent{}}
}

// Count returns how many snapshots a follower was sent in a term since it last accepted an entry.
func (b *SnapshotBackoff) Count(to raft.ServerID, term uint64) int { return b.get(to, term).count }

// isPaused reports whether it is too soon for another snapshot.
func (b *SnapshotBackoff) isPaused(to raft.ServerID, term uint64) bool {
	return b.elapsed() < b.get(to, term).until
}

// send calls transfer and counts the snapshot as sent, unless transfer read no data, which means the follower is down.
func (b *SnapshotBackoff) send(to raft.ServerID, args *raft.InstallSnapshotRequest, data io.Reader, transfer func(io.Reader) error) error {
	s := b.get(to, args.Term)
	reader := &noticingReader{Reader: data}
	err := transfer(reader)
	if !reader.read {
		return err
	}
	if s.count++; s.count > 1 {
		s.pause = min(max(2*s.pause, minResendPause), maxResendPause)
		s.until = b.elapsed() + s.pause
	}
	if s.count > 2 { // a second snapshot is normal after a conflict in the follower's log
		b.log.Warn("member is sent snapshots repeatedly and does not catch up",
			"member", b.nameOf(to), "snapshots", s.count, "index", args.LastLogIndex, "bytes", args.Size, "pause", s.pause, "err", err)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.sent[to] = s
	return err
}

func (b *SnapshotBackoff) get(to raft.ServerID, term uint64) snapshotsSent {
	b.mu.Lock()
	defer b.mu.Unlock()
	if s := b.sent[to]; s.term == term {
		return s
	}
	return snapshotsSent{term: term}
}

// reset clears a follower's backoff after the follower has accepted an AppendEntries request.
func (b *SnapshotBackoff) reset(to raft.ServerID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.sent, to)
}

// endPause cancels the pause for an unreachable follower, so that it gets a snapshot as soon as it returns.
func (b *SnapshotBackoff) endPause(to raft.ServerID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if s, ok := b.sent[to]; ok {
		s.until = 0
		b.sent[to] = s
	}
}

// noticingReader records whether it was read.
type noticingReader struct {
	io.Reader
	read bool
}

func (r *noticingReader) Read(p []byte) (int, error) {
	r.read = true
	return r.Reader.Read(p)
}
