package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
	"holdfast.internal/failpoint"
	"holdfast.internal/internal/cluster/raftguard"
	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// newRaft calls start, which is raft.NewRaft with these stores. That panics when
// it cannot write the term, or over an entry that it cannot read; the latter
// becomes ErrCorrupt.
func newRaft(log *haltingLog, stable *haltingStable, start func() (*raft.Raft, error)) (r *raft.Raft, err error) {
	defer func() {
		p := recover()
		if p == nil {
			return
		}
		if first := stable.first.Load(); first != nil {
			r, err = nil, *first
			return
		}
		r, err = nil, fmt.Errorf("%w: %v", wal.ErrCorrupt, p)
	}()
	r, err = start()
	log.running.Store(true)
	stable.running.Store(true)
	return r, err
}

// haltingLog is the log as raft knows it. Raft panics when it cannot read an
// entry to apply, and would end the process with the code of a usage error before
// the watchdog, which the log has told, can end it with the right one.
type haltingLog struct {
	raft.LogStore
	running atomic.Bool // raft has started, and so has, or will at once, the watchdog
}

// GetLog implements raft.LogStore. It does not return when the log has failed.
func (l *haltingLog) GetLog(index uint64, e *raft.Log) error {
	err := l.LogStore.GetLog(index, e)
	if err == nil || errors.Is(err, raft.ErrLogNotFound) || errors.Is(err, wal.ErrClosed) || !l.running.Load() {
		return err
	}
	select {}
}

// IsMonotonic implements raft.MonotonicLogStore for the log that is wrapped.
func (l *haltingLog) IsMonotonic() bool {
	inner, ok := l.LogStore.(raft.MonotonicLogStore)
	return ok && inner.IsMonotonic()
}

// haltingStable is the stable store as raft knows it. Raft panics when it cannot
// write a term, and goes on when it cannot write a vote; but after a failed write
// nobody knows what is on the disk. A term that decreases is a failed write too:
// the node could vote twice in one term.
type haltingStable struct {
	raft.StableStore
	elapsed func() time.Duration
	running atomic.Bool // as in haltingLog
	failed  func(error)
	first   atomic.Pointer[error] // the first error of a write
	began   atomic.Int64          // the write that runs, by elapsed, ns; 0: none runs
	term    atomic.Uint64         // stored last; raft stores it again when it starts
}

// Set implements raft.StableStore. It does not return when a write has failed.
func (s *haltingStable) Set(key, value []byte) error {
	return s.write(func() error { return s.StableStore.Set(key, value) })
}

// SetUint64 implements raft.StableStore, as Set.
func (s *haltingStable) SetUint64(key []byte, value uint64) error {
	if bytes.Equal(key, store.KeyCurrentTerm) {
		return s.write(func() error { return s.setTerm(value) })
	}
	return s.write(func() error { return s.StableStore.SetUint64(key, value) })
}

// setTerm is called by one goroutine at a time, since raft gets no heartbeat handler.
func (s *haltingStable) setTerm(term uint64) error {
	if stored := s.term.Load(); term < stored {
		return fmt.Errorf("store term %d: the term is already %d and must not decrease", term, stored)
	}
	if err := s.StableStore.SetUint64(store.KeyCurrentTerm, term); err != nil {
		return err
	}
	s.term.Store(term)
	return nil
}

// busy is how long the write that runs now has been running.
func (s *haltingStable) busy() time.Duration {
	began := time.Duration(s.began.Load())
	if began == 0 {
		return 0
	}
	return s.elapsed() - began
}

func (s *haltingStable) write(write func() error) error {
	s.began.Store(max(int64(s.elapsed()), 1))
	err := write()
	s.began.Store(0)
	if err == nil {
		return nil
	}
	s.first.CompareAndSwap(nil, &err)
	if !s.running.Load() {
		return err
	}
	s.failed(err)
	select {}
}

// raftMachine is the machine as raft knows it. It measures for how long each
// snapshot keeps commands waiting, and ends the process over entries that cannot
// be applied, as the watchdog does it, and over a snapshot that was installed and
// cannot be restored: raft would go on, with a state that is not that of its log.
type raftMachine struct {
	*raftfsm.Machine
	committed *store.Committed
	snapshots raft.SnapshotStore
	elapsed   func() time.Duration
	failed    func(error)
	fatal     func(code int, err error)
	refused   error        // of the last Restore before raft had started, whose caller logs it only
	running   atomic.Bool  // raft has started: it returns an error of Restore no more
	last      atomic.Int64 // ns
	most      atomic.Int64 // ns

	snapshotTimer snapshotTimer

	calls      atomic.Uint64 // counts the start and the end of each call from raft, so it is odd during one
	restoring  atomic.Bool   // that call is Restore
	restored   atomic.Pointer[restoredSnapshot]
	membership appliedMembership
	// awaitDurable waits for the sync of an entry, which raft does not (package overlap).
	awaitDurable func(index uint64) error
}

// ApplyBatch implements raft.BatchingFSM. It does not return when the machine
// panics or the entries cannot be synced: nothing may be answered after it.
func (m *raftMachine) ApplyBatch(entries []*raft.Log) []any {
	m.calls.Add(1)
	defer m.calls.Add(1)
	if err := m.awaitDurable(entries[len(entries)-1].Index); err != nil {
		m.failed(err)
		select {}
	}
	defer func() {
		if p := recover(); p != nil {
			if err, ok := p.(error); ok && errors.Is(err, raftfsm.ErrFormat) {
				m.failed(err)
				select {}
			}
			m.failed(fmt.Errorf("%w: cannot apply the log from entry %d: panic: %s\n%s", wal.ErrCorrupt, entries[0].Index, redact.Panic(p), debug.Stack()))
			select {}
		}
	}()
	for _, e := range entries {
		if e.Type == raft.LogConfiguration {
			m.membership.note(e.Index, raft.DecodeConfiguration(e.Data))
		}
	}
	failpoint.Pass(failpoint.BeforeApply)
	applied := m.Machine.ApplyBatch(entries)
	failpoint.Pass(failpoint.AfterApply)
	if err := m.committed.SetMark(m.History().Mark()); err != nil { // before an answer leaves
		m.failed(err)
		select {}
	}
	return applied
}

// Restore implements raft.FSM.
func (m *raftMachine) Restore(source io.ReadCloser) error {
	m.calls.Add(1)
	defer m.calls.Add(1)
	m.restoring.Store(true)
	defer m.restoring.Store(false)
	began := m.elapsed()
	err := m.Machine.Restore(source)
	if err == nil {
		var newest raft.SnapshotMeta
		newest, err = raftguard.NewestSnapshot(m.snapshots)
		m.membership.note(newest.ConfigurationIndex, newest.Configuration)
		m.restored.Store(&restoredSnapshot{newest, m.calls.Load() + 1})
		m.snapshotTimer.restored(m.elapsed() - began)
	}
	if !m.running.Load() {
		m.refused = err
	} else if err != nil {
		err = fmt.Errorf("%w: %w", ErrRestore, err)
		m.fatal(ExitCode(err), err)
	}
	return err
}

// Snapshot implements raft.FSM: the pause is from the wait for the machine's lock
// to the end of the copy.
func (m *raftMachine) Snapshot() (raft.FSMSnapshot, error) {
	m.calls.Add(1)
	defer m.calls.Add(1)
	began := m.elapsed()
	s, err := m.Machine.Snapshot()
	took := int64(m.elapsed() - began)
	m.last.Store(took)
	m.most.Store(max(m.most.Load(), took)) // raft takes one at a time
	return s, err
}

func (m *raftMachine) newest() time.Duration  { return time.Duration(m.last.Load()) }
func (m *raftMachine) longest() time.Duration { return time.Duration(m.most.Load()) }
