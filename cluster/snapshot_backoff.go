package cluster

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

// snapshotBackoff slows down and reports snapshots that do not help a follower. Raft v1.8.0 backs
// off only after a failed one. It is safe for concurrent use.
type snapshotBackoff struct {
	elapsed func() time.Duration
	log     *slog.Logger

	mu   sync.Mutex
	sent map[raft.ServerID]snapshotsSent
}

// snapshotsSent counts the snapshots that a follower was sent since it last accepted an entry.
type snapshotsSent struct {
	term  uint64
	count int
	pause time.Duration
	until time.Duration // by elapsed
}

func newSnapshotBackoff(elapsed func() time.Duration, log *slog.Logger) *snapshotBackoff {
	return &snapshotBackoff{elapsed: elapsed, log: log, sent: map[raft.ServerID]snapshotsSent{}}
}

// isPaused reports whether it is too soon for another snapshot.
func (b *snapshotBackoff) isPaused(to raft.ServerID, term uint64) bool {
	return b.elapsed() < b.get(to, term).until
}

// send calls transfer and counts it, unless it reads no data: then the follower is down.
func (b *snapshotBackoff) send(to raft.ServerID, args *raft.InstallSnapshotRequest, data io.Reader, transfer func(io.Reader) error) error {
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
	if s.count > 2 { // a second one is normal after a conflict in the follower's log
		b.log.Warn("member is sent snapshots repeatedly and does not catch up",
			"member", nameOf(to), "snapshots", s.count, "index", args.LastLogIndex, "bytes", args.Size, "pause", s.pause, "err", err)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.sent[to] = s
	return err
}

func (b *snapshotBackoff) get(to raft.ServerID, term uint64) snapshotsSent {
	b.mu.Lock()
	defer b.mu.Unlock()
	if s := b.sent[to]; s.term == term {
		return s
	}
	return snapshotsSent{term: term}
}

// reset notes that a follower has accepted a request to append.
func (b *snapshotBackoff) reset(to raft.ServerID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.sent, to)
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
