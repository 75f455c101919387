package overlap

import (
	"slices"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// starter is a store that can sync in the background, as wal.Log does.
type starter interface {
	StartStore(entries []*raft.Log, synced func(error)) error
}

// Log is a raft.LogStore whose StoreLogs does not wait for the fsync of a leader's commands. It is safe for concurrent
// use, except that only one goroutine at a time may store entries, as in Raft.
type Log struct {
	raft.LogStore
	leads func() bool
	tail  atomic.Pointer[tail] // nil if all entries are durable

	storing atomic.Bool
}

// tail is the batch at the end of the log that is not known to be durable.
type tail struct {
	first uint64        // index of the first entry in the batch
	done  chan struct{} // closed when the sync has ended
	err   error         // result of the fsync; valid once done is closed
}

// New wraps a store. Syncs overlap with replication only if the store has a StartStore method like wal.Log's. The
// function leads must report whether Raft's state is raft.Leader at the moment of the call. That is race-free, because
// Raft leaves that state before it stores another leader's entries, and enters it only in the storing goroutine.
func New(store raft.LogStore, leads func() bool) *Log {
	return &Log{LogStore: store, leads: leads}
}

// StoreLog implements raft.LogStore.
func (l *Log) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

// StoreLogs implements raft.LogStore. When it returns, all earlier entries are durable. The given entries are durable
// too, unless they are all commands and this node is the leader.
func (l *Log) StoreLogs(entries []*raft.Log) error {
	l.storing.Store(true)
	defer l.storing.Store(false)
	if t := l.tail.Load(); t != nil {
		if err := t.wait(); err != nil {
			return err
		}
	}
	store, can := l.LogStore.(starter)
	if !can || !areCommands(entries) || !l.leads() {
		return l.LogStore.StoreLogs(entries)
	}
	t := &tail{first: entries[0].Index, done: make(chan struct{})}
	l.tail.Store(t) // publish the tail before the entries become readable
	ended := func(err error) {
		if t.err = err; err == nil {
			l.tail.Store(nil)
		}
		close(t.done)
	}
	err := store.StartStore(entries, ended)
	if err != nil {
		ended(nil) // the log has not grown, so there is no tail
	}
	return err
}

func areCommands(entries []*raft.Log) bool {
	return len(entries) > 0 && !slices.ContainsFunc(entries, func(e *raft.Log) bool { return e.Type != raft.LogCommand })
}

func (t *tail) wait() error {
	<-t.done
	return t.err
}

// Await waits until the stored entry at index is durable on this node. After an error, the entry never will be.
func (l *Log) Await(index uint64) error {
	if t := l.tail.Load(); t != nil && index >= t.first {
		return t.wait()
	}
	return nil
}

// Durable returns the lower of index, which must be stored, and the newest index that is durable on this node.
func (l *Log) Durable(index uint64) uint64 {
	if t := l.tail.Load(); t != nil {
		return min(index, t.first-1)
	}
	return index
}

// Syncing reports whether entries are being written or synced.
func (l *Log) Syncing() bool { return l.storing.Load() || l.tail.Load() != nil }

// IsMonotonic implements raft.MonotonicLogStore by delegating to the wrapped store.
func (l *Log) IsMonotonic() bool {
	store, ok := l.LogStore.(raft.MonotonicLogStore)
	return ok && store.IsMonotonic()
}
