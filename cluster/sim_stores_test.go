package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
	"holdfast.internal/wal"
)

// simStorage is a process's view of its disk. The stores built on it behave like those of package wal, and check Raft's
// invariants on each write.
type simStorage struct {
	p    *simProcess
	disk *simDisk // after a crash, a private copy

	logWriter, stableWriter chan struct{} // semaphores, held from a write until its sync completes
	unsyncedVisible         bool          // the unsynced entries came from StartStore, so reads can see them
	failed                  error         // first error of a log sync; guarded by logWriter
	voteTerm                uint64        // buffered until Raft sets the candidate, so that both are stored together
}

func newSimStorage(p *simProcess) *simStorage {
	return &simStorage{p: p, disk: p.disk, logWriter: make(chan struct{}, 1), stableWriter: make(chan struct{}, 1)}
}

func (s *simStorage) read(f func(*simDisk)) {
	s.p.pause()
	s.p.w.locked(func() { f(s.disk) })
}

// update applies change to the disk. Unless the process has crashed, it first runs check on the unchanged disk.
func (s *simStorage) update(check func(*simRaft), change func(*simDisk)) {
	w := s.p.w
	w.mu.Lock()
	defer w.mu.Unlock()
	if !s.p.crashed() {
		w.raft.observe()
		if check != nil {
			check(w.raft)
		}
	}
	change(s.disk)
}

// simLog simulates wal.Log.
type simLog struct{ *simStorage }

func (simLog) IsMonotonic() bool { return true }

func (l simLog) visibleTail() []raft.Log {
	if !l.unsyncedVisible {
		return nil
	}
	return l.disk.unsynced
}

func (l simLog) FirstIndex() (index uint64, _ error) {
	l.read(func(d *simDisk) {
		if index = d.first; index == 0 && len(l.visibleTail()) > 0 {
			index = d.unsynced[0].Index
		}
	})
	return index, nil
}

func (l simLog) LastIndex() (index uint64, _ error) {
	l.read(func(d *simDisk) {
		index = d.last()
		if tail := l.visibleTail(); len(tail) > 0 {
			index = tail[len(tail)-1].Index
		}
	})
	return index, nil
}

func (l simLog) GetLog(index uint64, out *raft.Log) error {
	err := raft.ErrLogNotFound
	l.read(func(d *simDisk) {
		for _, part := range [][]raft.Log{d.log, l.visibleTail()} {
			if e := entryAt(part, index); e != nil {
				*out, err = *e, nil
			}
		}
	})
	return err
}

func (l simLog) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

func (l simLog) StoreLogs(entries []*raft.Log) error {
	if err := l.write(entries, false); err != nil {
		return err
	}
	return l.sync(func(d *simDisk) { d.flush(len(d.unsynced)) })
}

func (l simLog) StartStore(entries []*raft.Log, synced func(error)) error {
	if err := l.write(entries, true); err != nil {
		return err
	}
	go func() { synced(l.sync(func(d *simDisk) { d.flush(len(d.unsynced)) })) }()
	return nil
}

// write appends entries without syncing them. On success it returns with logWriter held, and sync must follow.
func (l simLog) write(entries []*raft.Log, visible bool) error {
	l.p.pause()
	var resume <-chan struct{}
	if l.p.w.locked(func() { resume = l.p.writesResume }); resume != nil {
		l.p.stuckWrites.Add(1)
		<-resume
		l.p.stuckWrites.Add(-1)
	}
	l.logWriter <- struct{}{}
	if err := l.failed; err != nil {
		<-l.logWriter
		return err
	}
	l.update(func(r *simRaft) { r.checkAppend(l.p, entries) }, func(d *simDisk) {
		if entries[0].Index != d.last()+1 { // a gap in the indexes discards all earlier entries
			d.log, d.first = nil, 0
		}
		l.unsyncedVisible, d.unsynced = visible, nil
		for _, e := range entries {
			d.unsynced = append(d.unsynced, *e)
		}
	})
	return nil
}

// sync makes a change durable and releases logWriter. A failure is returned to Raft and then terminates the process, as
// the watchdog does when wal.Log fails.
func (l simLog) sync(change func(*simDisk)) error {
	defer func() { <-l.logWriter }()
	if l.failed == nil {
		if l.failed = l.p.sync(pointLog); l.failed != nil {
			time.AfterFunc(time.Millisecond, func() { l.p.exit(ExitLogError, errSimDisk) })
		}
	}
	if l.failed == nil {
		l.update(nil, change)
	}
	return l.failed
}

func (l simLog) DeleteRange(from, to uint64) error {
	l.p.pause()
	l.logWriter <- struct{}{}
	var first, last uint64
	l.update(func(r *simRaft) { r.checkDelete(l.p, from, to) }, func(d *simDisk) { first, last = d.first, d.last() })
	return l.sync(func(d *simDisk) {
		switch {
		case last == 0 || from > to || to < first || from > last:
		case from <= first && to >= last:
			d.log, d.first = nil, 0
		case from <= first:
			d.first = to + 1
			d.log = d.log[max(0, int(d.first-d.log[0].Index)-l.p.w.plan.retainedEntries):]
		default:
			d.log = d.log[:from-d.log[0].Index]
		}
	})
}

// simStable simulates wal.Stable.
type simStable struct{ *simStorage }

var errSimNotFound = errors.New("not found") // Raft matches this exact error text

func (s simStable) GetUint64(key []byte) (value uint64, _ error) {
	s.read(func(d *simDisk) {
		if value = d.vote.term; bytes.Equal(key, store.KeyCurrentTerm) {
			value = d.term
		}
	})
	return value, nil
}

func (s simStable) Get([]byte) (candidate []byte, _ error) {
	s.read(func(d *simDisk) { candidate = []byte(d.vote.candidate) })
	if len(candidate) == 0 {
		return nil, errSimNotFound
	}
	return candidate, nil
}

func (s simStable) SetUint64(key []byte, term uint64) error {
	if !bytes.Equal(key, store.KeyCurrentTerm) {
		s.voteTerm = term
		return nil
	}
	return s.write(func(r *simRaft) { r.checkTerm(s.p, term) }, func(d *simDisk) { d.term = term })
}

func (s simStable) Set(_, candidate []byte) error {
	vote := simVote{s.voteTerm, string(candidate)}
	return s.write(func(r *simRaft) { r.checkVote(s.p, vote) }, func(d *simDisk) { d.vote = vote })
}

func (s simStable) write(check func(*simRaft), change func(*simDisk)) error {
	s.p.pause()
	s.stableWriter <- struct{}{}
	defer func() { <-s.stableWriter }()
	if err := s.p.sync(pointStable); err != nil {
		return err
	}
	s.update(check, change)
	return nil
}

// simSnapshots simulates wal.Snapshots. It keeps only the newest complete snapshot.
type simSnapshots struct{ *simStorage }

func (s simSnapshots) List() (list []*raft.SnapshotMeta, _ error) {
	s.read(func(d *simDisk) {
		if meta := d.snapshot; meta.Index > 0 {
			list = append(list, &meta)
		}
	})
	return list, nil
}

func (s simSnapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	var meta raft.SnapshotMeta
	var data []byte
	s.read(func(d *simDisk) { meta, data = d.snapshot, d.snapshotData })
	if meta.ID != id {
		return nil, nil, fs.ErrNotExist
	}
	return &meta, io.NopCloser(bytes.NewReader(data)), nil
}

func (s simSnapshots) Create(
	version raft.SnapshotVersion, index, term uint64, configuration raft.Configuration, configurationIndex uint64, _ raft.Transport,
) (raft.SnapshotSink, error) {
	s.p.pause()
	return &simSink{simStorage: s.simStorage, meta: raft.SnapshotMeta{
		Version: version, ID: fmt.Sprint(term, "-", index), Index: index, Term: term,
		Configuration: configuration, ConfigurationIndex: configurationIndex,
	}}, nil
}

type simSink struct {
	*simStorage
	meta raft.SnapshotMeta
	data []byte
	done bool
	err  error // result of the first Close
}

func (s *simSink) ID() string { return s.meta.ID }

func (s *simSink) Write(b []byte) (int, error) {
	s.data = append(s.data, b...)
	return len(b), nil
}

func (s *simSink) Cancel() error {
	s.done = true
	return nil
}

func (s *simSink) Close() error {
	if s.done {
		return s.err
	}
	s.done, s.meta.Size = true, int64(len(s.data))
	if s.err = s.p.sync(pointSnapshot); s.err != nil {
		return s.err
	}
	s.update(func(r *simRaft) { r.checkSnapshot(s.p, s.meta, s.data) }, func(d *simDisk) {
		if s.meta.Index < d.snapshot.Index {
			s.err = wal.ErrStaleSnapshot
			return
		}
		d.snapshot, d.snapshotData = s.meta, slices.Clip(s.data)
	})
	s.p.pause()
	return s.err
}
