package store

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"holdfast.internal/wal"
)

// memorySnapshots keeps the newest complete snapshot in memory. raft.InmemSnapshotStore is not safe for
// this: it lists a snapshot while that is still being written, and keeps one that was canceled.
type memorySnapshots struct {
	newest  atomic.Pointer[memorySnapshot]
	created atomic.Uint64
}

// memorySnapshot is a raft.SnapshotSink until it is closed, and immutable afterwards.
type memorySnapshot struct {
	store *memorySnapshots
	meta  raft.SnapshotMeta
	data  []byte
	ended bool
}

func (m *memorySnapshots) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	return &memorySnapshot{store: m, meta: raft.SnapshotMeta{
		Version: version, ID: fmt.Sprintf("%d-%d-%d", term, index, m.created.Add(1)),
		Index: index, Term: term, Configuration: members, ConfigurationIndex: membersIndex,
	}}, nil
}

func (m *memorySnapshots) List() ([]*raft.SnapshotMeta, error) {
	if s := m.newest.Load(); s != nil {
		return []*raft.SnapshotMeta{new(s.meta)}, nil
	}
	return nil, nil
}

func (m *memorySnapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	s := m.newest.Load()
	if s == nil || s.meta.ID != id {
		return nil, nil, fmt.Errorf("open snapshot %s: %w", id, fs.ErrNotExist)
	}
	return new(s.meta), io.NopCloser(bytes.NewReader(s.data)), nil
}

func (s *memorySnapshot) ID() string { return s.meta.ID }

func (s *memorySnapshot) Write(p []byte) (int, error) {
	s.data = append(s.data, p...)
	return len(p), nil
}

func (s *memorySnapshot) Cancel() error {
	s.ended = true
	return nil
}

// Close publishes the snapshot, unless a newer one was installed while it was being written.
func (s *memorySnapshot) Close() error {
	if s.ended {
		return nil
	}
	s.ended, s.meta.Size = true, int64(len(s.data))
	for {
		old := s.store.newest.Load()
		if old != nil && old.meta.Index > s.meta.Index {
			return wal.ErrStaleSnapshot
		}
		if s.store.newest.CompareAndSwap(old, s) {
			return nil
		}
	}
}
