package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/clock"
	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// damaged starts and stops a node, lets damage modify its stores, and expects the next start to fail with a corruption
// error that contains reason.
func damaged(t *testing.T, reason string, damage func(t *testing.T, c Config, s *store.Stores)) {
	t.Helper()
	c := diskConfig(t)
	n := start(t, c)
	createQueue(t, n)
	stop(t, n)
	s, _, err := store.Open(store.Config{DataDir: c.DataDir, NodeName: c.NodeName, Elapsed: c.Elapsed, Logger: c.Logger})
	if err != nil {
		t.Fatal(err)
	}
	damage(t, c, s)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	_, err = Start(t.Context(), c)
	if ExitCode(err) != ExitCorrupt || !strings.Contains(err.Error(), reason) {
		t.Errorf("got %v, exit code %d; want %d and the reason %q", err, ExitCode(err), ExitCorrupt, reason)
	}
}

// A node whose term is behind its log could vote a second time in that term.
func TestStartRefusesTermBehindTheLog(t *testing.T) {
	damaged(t, "has term 2", func(t *testing.T, _ Config, s *store.Stores) {
		last, err := s.Log.LastIndex()
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Log.StoreLogs([]*raft.Log{{Index: last + 1, Term: 3}}); err != nil {
			t.Fatal(err)
		}
	})
}

func TestStartRefusesSnapshotWithoutLog(t *testing.T) {
	damaged(t, "there are snapshots, but no log", func(t *testing.T, c Config, s *store.Stores) {
		sink, err := s.Snapshots.Create(raft.SnapshotVersionMax, 1, 1, raft.Configuration{}, 1, nil)
		if err == nil {
			err = errors.Join(sink.Close(), os.RemoveAll(filepath.Join(c.DataDir, wal.LogDir)))
		}
		if err != nil {
			t.Fatal(err)
		}
	})
}

func TestStartRefusesLogBehindNoSnapshot(t *testing.T) {
	damaged(t, "the log begins with entry 100", func(t *testing.T, _ Config, s *store.Stores) {
		if err := s.Log.StoreLogs([]*raft.Log{{Index: 100, Term: 2}}); err != nil {
			t.Fatal(err)
		}
	})
}

// Raft panics on a configuration entry that it cannot decode. Start must return an error instead.
func TestStartRefusesMembersThatNobodyWrote(t *testing.T) {
	damaged(t, "failed to decode configuration", func(t *testing.T, _ Config, s *store.Stores) {
		last, err := s.Log.LastIndex()
		if err != nil {
			t.Fatal(err)
		}
		e := &raft.Log{Index: last + 1, Term: 2, Type: raft.LogConfiguration, Data: []byte("x")}
		if err := s.Log.StoreLogs([]*raft.Log{e}); err != nil {
			t.Fatal(err)
		}
	})
}

// An entry that cannot be applied terminates the node. ApplyBatch never returns, so Raft cannot acknowledge it.
func TestEntryThatCannotBeApplied(t *testing.T) {
	failed := make(chan error, 1)
	m := &raftMachine{Machine: raftfsm.New(wal.NewBodies(), nil), elapsed: bubbleConfig().Elapsed, failed: func(err error) { failed <- err }}
	m.awaitDurable = func(uint64) error { return nil }
	returned := make(chan struct{})
	go func() {
		m.ApplyBatch([]*raft.Log{{Index: 7, Type: raft.LogCommand, Data: []byte("no entry")}})
		close(returned)
	}()
	select {
	case err := <-failed:
		if !errors.Is(err, wal.ErrCorrupt) || !strings.Contains(err.Error(), "entry 7") {
			t.Errorf("got %v, want ErrCorrupt and the entry", err)
		}
	case <-returned:
		t.Fatal("the entry was answered")
	}
	expectHalt(t, returned)
}

// expectHalt checks that a goroutine stays blocked: returned must not be closed within 20 ms.
func expectHalt(t *testing.T, returned <-chan struct{}) {
	t.Helper()
	select {
	case <-returned:
		t.Error("returned to raft")
	case <-time.After(20 * time.Millisecond):
	}
}

// unreadableLog is a log store whose reads fail.
type unreadableLog struct {
	raft.LogStore
	read chan struct{}
}

func (l unreadableLog) GetLog(uint64, *raft.Log) error {
	l.read <- struct{}{}
	return wal.ErrCorrupt
}

// During startup, a failed log read returns an error. Later the read must block, because Raft would panic on the error.
func TestHaltingLog(t *testing.T) {
	inner := unreadableLog{raft.NewInmemStore(), make(chan struct{}, 1)}
	log := &haltingLog{LogStore: inner}
	if err := log.GetLog(1, &raft.Log{}); !errors.Is(err, wal.ErrCorrupt) {
		t.Errorf("during the start: got %v, want %v", err, wal.ErrCorrupt)
	}
	<-inner.read
	log.running.Store(true)
	returned := make(chan struct{})
	go func() {
		_ = log.GetLog(1, &raft.Log{})
		close(returned)
	}()
	<-inner.read
	expectHalt(t, returned)
	if log := (&haltingLog{LogStore: raft.NewInmemStore()}); log.IsMonotonic() {
		t.Error("a log in memory is monotonic")
	}
	s, err := wal.OpenLog(filepath.Join(t.TempDir(), "wal"), wal.LogOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if log := (&haltingLog{LogStore: s}); !log.IsMonotonic() {
		t.Error("a log on disk is not monotonic")
	}
}

// brokenStable is a stable store whose writes fail.
type brokenStable struct {
	raft.StableStore
	wrote chan struct{}
}

func (s brokenStable) SetUint64([]byte, uint64) error {
	s.wrote <- struct{}{}
	return fmt.Errorf("set term: %w", syscall.EIO)
}

func TestHaltingStable(t *testing.T) {
	inner := brokenStable{raft.NewInmemStore(), make(chan struct{}, 1)}
	failed := make(chan error, 1)
	stable := &haltingStable{StableStore: inner, elapsed: clock.BootTime, failed: func(err error) { failed <- err }}
	_, err := newRaft(&haltingLog{}, stable, func() (*raft.Raft, error) {
		panic(stable.SetUint64(store.KeyCurrentTerm, 2)) // Raft panics like this when it cannot save the term
	})
	if code := ExitCode(err); code != ExitLogError {
		t.Errorf("during the start: got %v, exit code %d; want %d", err, code, ExitLogError)
	}
	<-inner.wrote
	stable.running.Store(true)
	returned := make(chan struct{})
	go func() {
		_ = stable.SetUint64(store.KeyCurrentTerm, 3)
		close(returned)
	}()
	if err := <-failed; logErrorCode(err) != ExitLogError {
		t.Errorf("got %v, exit code %d; want %d", err, logErrorCode(err), ExitLogError)
	}
	expectHalt(t, returned)
}

// termlessStable is a stable store that fails to write the current term.
type termlessStable struct{ raft.StableStore }

func (s termlessStable) SetUint64(key []byte, term uint64) error {
	if term > 0 {
		return fmt.Errorf("set term: %w", syscall.EIO)
	}
	return s.StableStore.SetUint64(key, term)
}

// A disk failure during the bootstrap terminates the node, as it does at any later time.
func TestDiskFailsAtFirstStart(t *testing.T) {
	c := bubbleConfig()
	c.InMemory.Stable = termlessStable{raft.NewInmemStore()}
	ended := make(chan int, 1)
	c.Fatal = func(code int, _ error) { ended <- code }
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	go func() { _, _ = Start(ctx, c) }() // a real process would exit before Start returns
	select {
	case code := <-ended:
		if code != ExitLogError {
			t.Errorf("got exit code %d, want %d", code, ExitLogError)
		}
	case <-ctx.Done():
		t.Error("the node waits for its disk")
	}
}

func TestFailedRestoreEndsTheNode(t *testing.T) {
	inBubble(t, func(t *testing.T, n *Node) {
		code := 0
		n.group.guarded.fatal = func(c int, _ error) { code = c }
		stream := streamOf(t, n)
		if err := n.group.guarded.Restore(io.NopCloser(bytes.NewReader(stream[:len(stream)/2]))); err == nil || code != ExitRestore {
			t.Errorf("got %v and exit code %d, want %d", err, code, ExitRestore)
		}
	})
}
