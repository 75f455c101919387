package store

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/wal"
)

// InMemory holds the stores of a node without a data directory. A node started with the InMemory of a closed node
// resumes from that node's state.
type InMemory struct {
	Log            raft.LogStore
	Stable         raft.StableStore
	Snapshots      raft.SnapshotStore
	id             atomic.Pointer[Identity]
	committed      Committed
	BeforeIdentify func(Identity) error // for tests: called before an identity is stored
	Encrypted      bool                 // for tests: sets Stores.Encrypted, but encrypts nothing
}

// NewInMemory returns empty in-memory stores.
func NewInMemory() *InMemory {
	store := raft.NewInmemStore()
	return &InMemory{Log: store, Stable: store, Snapshots: new(memorySnapshots)}
}

// Open is the in-memory counterpart of the package-level Open.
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
			first, _ := m.Log.FirstIndex() // cannot fail for an in-memory log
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

// scanStore returns the equivalent of wal.Scan for any raft.LogStore.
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
