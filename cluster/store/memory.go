package store

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/wal"
)

// InMemory is what a node keeps when it has no data directory. A node that is
// started with the InMemory of one that was closed goes on where it ended.
type InMemory struct {
	Log            raft.LogStore
	Stable         raft.StableStore
	Snapshots      raft.SnapshotStore
	id             atomic.Pointer[Identity]
	committed      Committed
	BeforeIdentify func(Identity) error // for tests: called before an identity is written down
	Encrypted      bool                 // for tests: only what Stores.Encrypted reports
}

// NewInMemory makes an empty one.
func NewInMemory() *InMemory {
	store := raft.NewInmemStore()
	return &InMemory{Log: store, Stable: store, Snapshots: new(memorySnapshots)}
}

// Open is Open for a node in memory.
func (m *InMemory) Open(name string, member bool) (*Stores, Identity, error) {
	id := mintIdentity(name, member)
	if !m.id.CompareAndSwap(nil, &id) {
		id = *m.id.Load()
	}
	bodies := wal.NewBodies()
	s := &Stores{
		Log: m.Log, Stable: m.Stable, Snapshots: m.Snapshots, Bodies: bodies, Hold: bodies.Hold,
		Scan: scanStore(m.Log), Encrypted: m.Encrypted,

		Retention: &Retention{},
		trim:      func() error { return nil },
		LogBytes:  func() int64 { return 0 },
		Oldest: func() uint64 {
			first, _ := m.Log.FirstIndex() // it reads a field
			return first
		},
		Segments:  func() wal.SegmentStats { return wal.SegmentStats{} },
		Busy:      func() time.Duration { return 0 },
		Written:   func() uint64 { return 0 },
		Committed: &m.committed,
		writeIdentity: func(id Identity) error {
			if m.BeforeIdentify != nil {
				if err := m.BeforeIdentify(id); err != nil {
					return err
				}
			}
			m.id.Store(&id)
			return nil
		},
		Stop:  func() {},
		Close: func() error { return nil },
	}
	return s, id, s.begin(id)
}

// scanStore is wal.Scan for a log of raft's.
func scanStore(log raft.LogStore) func(from, to uint64, visit func(*raft.Log) error) error {
	return func(from, to uint64, visit func(*raft.Log) error) error {
		first, err := log.FirstIndex()
		if err != nil {
			return fmt.Errorf("read first index: %w", err)
		}
		for i := max(from, first); i <= to; i++ {
			var entry raft.Log
			if err := log.GetLog(i, &entry); err != nil {
				return fmt.Errorf("read entry %d: %w", i, err)
			}
			if err := visit(&entry); err != nil {
				return err
			}
		}
		return nil
	}
}
