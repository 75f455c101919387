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

// newRaft calls start, which runs raft.NewRaft on these stores, and converts its panics to errors. NewRaft panics if it
// cannot write the term or read an entry; the latter becomes wal.ErrCorrupt.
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

// haltingLog wraps Raft's log store and blocks forever after a read error. Raft would otherwise panic, and exit with
// the code of a usage error before the watchdog, which the log has notified, can exit with the right code.
type haltingLog struct {
	raft.LogStore
	running atomic.Bool // Raft has started, so the watchdog is running or about to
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

// haltingStable wraps Raft's stable store and halts the node after any failed write, because the contents of the disk
// are then unknown. Raft itself panics if it cannot write a term, and continues if it cannot write a vote. A decreasing
// term also counts as a failed write, because the node could vote twice in one term.
type haltingStable struct {
	raft.StableStore
	elapsed func() time.Duration
	running atomic.Bool // Raft has started, so a failed write blocks instead of returning
	failed  func(error)
	first   atomic.Pointer[error] // first write error
	began   atomic.Int64          // start of the write in progress, in ns on the elapsed clock; 0 if none
	term    atomic.Uint64         // last term stored; Raft stores the term again at startup
}

// Set implements raft.StableStore. It does not return when a write has failed.
func (s *haltingStable) Set(key, value []byte) error {
	return s.write(func() error { return s.StableStore.Set(key, value) })
}

// SetUint64 implements raft.StableStore. Like Set, it does not return when a write has failed.
func (s *haltingStable) SetUint64(key []byte, value uint64) error {
	if bytes.Equal(key, store.KeyCurrentTerm) {
		return s.write(func() error { return s.setTerm(value) })
	}
	return s.write(func() error { return s.StableStore.SetUint64(key, value) })
}

// setTerm stores a term unless it would decrease. Calls never overlap, because Raft's heartbeat fast path is disabled.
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

// busy returns how long the current write has been running, or 0 if there is none.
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

// raftMachine wraps the state machine for Raft. It measures how long each snapshot blocks commands. It exits the
// process, as the watchdog does, if an entry cannot be applied or an installed snapshot cannot be restored: Raft would
// otherwise continue with a state that does not match its log.
type raftMachine struct {
	*raftfsm.Machine
	committed *store.Committed
	snapshots raft.SnapshotStore
	elapsed   func() time.Duration
	failed    func(error)
	fatal     func(code int, err error)
	refused   error        // error of the last Restore during startup, which Raft only logs
	running   atomic.Bool  // Raft has started, so a failed Restore is fatal
	last      atomic.Int64 // pause caused by the latest snapshot, in ns
	most      atomic.Int64 // longest pause caused by a snapshot, in ns

	applyTime    atomic.Int64 // total time spent applying entries, without the wait for their fsync, in ns
	snapshotTime atomic.Int64 // total time spent taking snapshots, in ns

	snapshotTimer snapshotTimer
	fanOuts       chan struct{} // capacity 1; see signalFanOuts

	calls      atomic.Uint64 // counts the start and the end of each call from raft, so it is odd during one
	restoring  atomic.Bool   // a call of Restore is in progress
	restored   atomic.Pointer[restoredSnapshot]
	membership appliedMembership
	// awaitDurable waits until an entry is fsynced locally, which Raft does not wait for (see package overlap).
	awaitDurable func(index uint64) error
}

// ApplyBatch implements raft.BatchingFSM. If the state machine panics or the entries cannot be fsynced, it never
// returns, so that nothing more is acknowledged.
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
	began := m.elapsed()
	failpoint.Pass(failpoint.BeforeApply)
	applied := m.Machine.ApplyBatch(entries)
	m.applyTime.Add(int64(m.elapsed() - began))
	failpoint.Pass(failpoint.AfterApply)
	if err := m.committed.SetMark(m.History().Mark()); err != nil { // must be recorded before any response is sent
		m.failed(err)
		select {}
	}
	m.signalFanOuts()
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

// Snapshot implements raft.FSM. It records the pause, which includes waiting for the state machine's lock and copying
// the state.
func (m *raftMachine) Snapshot() (raft.FSMSnapshot, error) {
	m.calls.Add(1)
	defer m.calls.Add(1)
	began := m.elapsed()
	s, err := m.Machine.Snapshot()
	took := int64(m.elapsed() - began)
	m.last.Store(took)
	m.most.Store(max(m.most.Load(), took)) // no race: Raft takes one snapshot at a time
	return s, err
}

func (m *raftMachine) newest() time.Duration  { return time.Duration(m.last.Load()) }
func (m *raftMachine) longest() time.Duration { return time.Duration(m.most.Load()) }
