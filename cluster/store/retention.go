package store

import (
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/wal"
)

// pinnedAfter is the longest time that the entries after a snapshot stay pinned once the snapshot has been sent.
const pinnedAfter = 10 * time.Minute

// Retention tracks which log entries other members still need. A member that was briefly down should catch up from the
// log. A member that receives a snapshot needs the entries after it, or it would need one snapshot after another.
type Retention struct {
	// Lowest returns the lowest known applied index among the members. It must be set before Raft starts.
	Lowest  func() uint64
	elapsed func() time.Duration
	// scarce is set while this node's free disk space is below its reserve. The log then ignores pins and keeps little
	// for lagging members: they can get another snapshot, whereas a node with a full disk exits.
	scarce atomic.Bool

	mu   sync.Mutex
	pins []*pin
}

// pin retains the log from an index onward while a snapshot is being sent. After a complete transfer, it lasts until
// all members have applied what the log held at that point, so that the receiver can catch up from the log. A failed
// transfer retains nothing: Raft retries every ten seconds for a member that is down, and those pins would fill the
// disk.
type pin struct {
	from  uint64
	ended bool
	last  uint64        // last log index when the transfer ended
	until time.Duration // when the pin expires, on the Retention.elapsed clock; set when the transfer ends
}

// Needed returns the part of the log that other members need. It implements wal.LogOptions.Needed.
func (r *Retention) Needed() wal.Needed {
	lowest, now := r.Lowest(), r.elapsed()
	if r.scarce.Load() {
		return wal.Needed{Wanted: lowest, Pinned: wal.Nothing}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	n := wal.Needed{Wanted: lowest, Pinned: wal.Nothing}
	var kept []*pin
	for _, p := range r.pins {
		if p.ended && (lowest >= p.last || now >= p.until) {
			continue
		}
		kept = append(kept, p)
		n.Pinned = min(n.Pinned, p.from)
	}
	r.pins = kept
	return n
}

func (r *Retention) pin(from uint64) *pin {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := &pin{from: from}
	r.pins = append(r.pins, p)
	return p
}

// end records that p's snapshot transfer ended when the last log index was last. If last is 0, the pin is released.
func (r *Retention) end(p *pin, last uint64) {
	now := r.elapsed()
	r.mu.Lock()
	defer r.mu.Unlock()
	if !p.ended {
		p.ended, p.last, p.until = true, last, now+pinnedAfter
	}
}

// pinnedSnapshots is a snapshot store that pins the log entries after each snapshot that is opened.
type pinnedSnapshots struct {
	*wal.Snapshots
	retention *Retention
	log       raft.LogStore
}

// Open implements raft.SnapshotStore.
func (s pinnedSnapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, r, err := s.Snapshots.Open(id)
	if err != nil {
		return nil, nil, err
	}
	p := pinnedReader{ReadCloser: r, snapshots: s, pin: s.retention.pin(meta.Index)}
	if own, ok := r.(stateReader); ok {
		return meta, &pinnedStateReader{p, own}, nil
	}
	return meta, &p, nil
}

// Unpinned returns the snapshot store without log pinning, for readers that need no entries after the snapshot.
func (s *Stores) Unpinned() raft.SnapshotStore {
	if pinned, ok := s.Snapshots.(pinnedSnapshots); ok {
		return pinned.Snapshots
	}
	return s.Snapshots
}

// stateReader is implemented by a wal snapshot whose state can be read separately from its message bodies.
type stateReader interface{ StateReader() io.ReadCloser }

// pinnedReader reads a snapshot, and ends the transfer of its pin on Close.
type pinnedReader struct {
	io.ReadCloser
	snapshots pinnedSnapshots
	pin       *pin
	whole     bool // the snapshot was read to EOF
}

func (r *pinnedReader) Read(b []byte) (int, error) {
	n, err := r.ReadCloser.Read(b)
	r.whole = r.whole || errors.Is(err, io.EOF)
	return n, err
}

func (r *pinnedReader) Close() error {
	last := uint64(0)
	if r.whole {
		var err error
		if last, err = r.snapshots.log.LastIndex(); err != nil {
			last = wal.Nothing
		}
	}
	r.snapshots.retention.end(r.pin, last)
	return r.ReadCloser.Close()
}

type pinnedStateReader struct {
	pinnedReader
	own stateReader
}

// StateReader releases the pin, because it is called only to restore this node's own snapshot, not to send it.
func (r *pinnedStateReader) StateReader() io.ReadCloser {
	r.snapshots.retention.end(r.pin, 0)
	return r.own.StateReader()
}
