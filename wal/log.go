package wal

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/failpoint"
	"holdfast.internal/internal/lib/encryption"
)

var (
	_ raft.LogStore          = (*Log)(nil)
	_ raft.MonotonicLogStore = (*Log)(nil)
)

// Defaults of LogOptions, in bytes.
const (
	DefaultSegmentSize = 4 << 20
	DefaultRingBytes   = 8 << 20
	DefaultRetainBytes = 256 << 20
	DefaultRetainLimit = 4 << 30
)

// Needed describes which entries must stay on disk after Raft has deleted them. In both fields, 0 keeps every entry and
// Nothing keeps none.
type Needed struct {
	// Wanted is the first index that a member may still request. Entries from there on are kept, up to
	// LogOptions.RetainLimit.
	Wanted uint64
	// Pinned is the first index that is kept regardless of size.
	Pinned uint64
}

// Nothing is the value for a field of Needed that keeps no entries.
const Nothing = ^uint64(0)

// maxEncodeKept is the largest encoding buffer, in bytes, that is reused between StoreLogs calls.
const maxEncodeKept = 4 << 20

// LogOptions is the configuration of a Log; the zero value is usable.
type LogOptions struct {
	// SegmentSize is the size in bytes at which a log file is complete. The record that crosses this size stays in the
	// file. Default DefaultSegmentSize.
	SegmentSize int
	// RingBytes bounds the memory for the newest entries, which GetLog serves
	// without reading the disk. Default DefaultRingBytes.
	RingBytes int
	// RetainBytes is the minimum number of bytes that stay on disk after DeleteRange removes entries from the front, so
	// that a lagging follower can catch up from the log (but see Scarce). Default DefaultRetainBytes.
	RetainBytes int
	// RetainLimit is the most bytes of deleted entries that are kept for Needed.Wanted. Default DefaultRetainLimit.
	RetainLimit int
	// Needed returns the entries that other members still need. DeleteRange and Trim call it, and it must not call the
	// Log. By default no entries are needed.
	Needed func() Needed
	// Scarce reports whether disk space is low. If so, deleted entries are kept only as Needed requires, and
	// Needed.Wanted is limited to RetainBytes. It is called when the front of the log is truncated. Default: never.
	Scarce func() bool
	// Committed is an index that the log is known to have reached durably. If the log ends before it, OpenLog returns
	// ErrCommitted and truncates nothing, even if the tail looks torn.
	Committed uint64
	// Covered lets OpenLog delete the front of the log to remove damage to these entries. Default: none.
	Covered Covered
	// Fatal is called once, with the first error from a write, sync, truncation or disk read, including ErrCorrupt. The
	// log then rejects further operations, so the process must exit. Fatal runs on the goroutine that hit the error,
	// before the failed call returns, with no lock held.
	Fatal func(error)
	// Observe is called with the duration of each fsync of entries.
	Observe func(fsync time.Duration)
	// Logger receives warnings about repairs. Default: none.
	Logger *slog.Logger
	// Now is the clock for Observe and Busy. Default time.Now.
	Now func() time.Time
	// NoSync disables fsync. Use it only for a directory that is never opened again.
	NoSync bool
	// Key encrypts the entries. Encryption is fixed when the log is created: a missing or unexpected key is ErrFormat,
	// and a wrong key is ErrCorrupt. Default: not encrypted.
	Key *encryption.Key

	files  files // replaced by tests
	engine func(dir string, segments []segment, last uint64, segmentSize int, f files) (engine, error)
}

func (o LogOptions) withDefaults() LogOptions {
	if o.SegmentSize <= 0 {
		o.SegmentSize = DefaultSegmentSize
	}
	if o.RingBytes <= 0 {
		o.RingBytes = DefaultRingBytes
	}
	if o.RetainBytes <= 0 {
		o.RetainBytes = DefaultRetainBytes
	}
	if o.RetainLimit <= 0 {
		o.RetainLimit = DefaultRetainLimit
	}
	if o.Needed == nil {
		o.Needed = func() Needed { return Needed{Wanted: Nothing, Pinned: Nothing} }
	}
	if o.Fatal == nil {
		o.Fatal = func(error) {}
	}
	if o.Observe == nil {
		o.Observe = func(time.Duration) {}
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = time.Now //nolint:forbidigo // the default of the injected clock
	}
	if o.files == nil {
		o.files = osFiles{}
	}
	if o.NoSync {
		o.files, o.engine = unsyncedFiles{o.files}, openUnsynced
	}
	if o.engine == nil {
		o.engine = openTidwall
	}
	return o
}

// Log is the Raft log. It is safe for concurrent use.
//
// A batch of entries is stored in three steps, all under the writing lock:
//
//  1. append encrypts and checksums each entry, and writes the batch to the last segment through the engine.
//  2. sync fsyncs that segment, and the directory if the batch started a new segment. The segment is zero-filled in
//     advance (see ahead), so the fsync rarely has to commit the file system's journal.
//  3. publish adds the entries to the ring buffer and advances the bounds, which makes them visible to readers.
//
// StoreLogs runs the steps in this order, so readers see only durable entries. StartStore, for a leader with peers,
// publishes first and syncs in a goroutine that inherits the writing lock, so replication overlaps the fsync.
//
// The invariants are:
//
//   - Success is reported only after the sync.
//   - At most one batch is unsynced, because writing is held until its sync ends. Recovery depends on this: a bad
//     record that is followed by an intact record of a later batch is corruption, not a torn write.
//   - The first disk error poisons the log: nothing more is written, and Fatal is called once. An fsync is never
//     retried, because the kernel reports its error only once, and a retry could succeed although the data is lost.
//   - The ring buffer stays readable after a failure, because Raft panics if it cannot read an entry to apply.
//
// The lock order is truncating, writing, reading. writing serializes the engine, which has internal data races. reading
// is never held during I/O, so replication and apply can read recent entries during an fsync; only a read that misses
// the ring buffer takes writing. Segments dropped from the front are unlinked under truncating alone, so that does not
// block StoreLogs.
type Log struct {
	dir     string
	options LogOptions
	opened  time.Time // reference time for the stopwatches
	bytes   atomic.Int64
	oldest  atomic.Uint64
	written atomic.Uint64
	raised  atomic.Bool // Fatal was called
	damage  atomic.Pointer[logDamage]

	storing, syncing, deleting stopwatch // for StoreLogs, StartStore's sync and DeleteRange; read by Busy

	truncating sync.Mutex // serializes DeleteRange and Trim, including their file removal

	writing sync.Mutex // serialises the engine
	engine  engine
	failed  error // first error, which all later calls return
	encoded []byte
	cipher  *entryCipher

	// reading guards the fields that readers use without the engine. New entries appear in them only once they are
	// durable, except with StartStore.
	reading     sync.RWMutex
	ring        *ring
	first, last uint64 // both 0 if the log is empty; the engine may hold entries before first
}

// OpenLog opens the log in dir, creating dir if necessary, and verifies every record. A tail torn by a crash is
// truncated. Any other damage is ErrCorrupt and an unsupported format is ErrFormat; in both cases nothing is changed.
// The parent of dir must exist, and no other process may use dir (see OpenStable).
func OpenLog(dir string, o LogOptions) (*Log, error) {
	o = o.withDefaults()
	l := &Log{dir: dir, options: o, opened: o.Now(), ring: newRing(o.RingBytes), cipher: newEntryCipher(o.Key)}
	if err := l.open(o.Covered); err != nil {
		return nil, fmt.Errorf("open raft log: %w", err)
	}
	return l, nil
}

func (l *Log) open(c Covered) error {
	f, format := l.options.files, logFormatFor(l.options.Key)
	if err := checkKeyBeforeReset(l.dir, l.options.Key); err != nil {
		return err
	}
	if err := finishReset(f, l.dir, format); err != nil {
		return err
	}
	if err := makeDir(f, l.dir); err != nil {
		return err
	}
	layout, err := readLayout(l.dir)
	if err != nil {
		return err
	}
	if err := layout.checkFormat(l.options.Key); err != nil {
		return err
	}
	if err := markFormat(f, l.dir, format); err != nil {
		return err
	}
	if err := layout.settle(f); err != nil {
		return err
	}
	found, err := layout.scan(l.cipher.decrypt)
	if c.index > 0 && (err != nil || found.torn != nil && found.last < c.index) {
		rest, err := l.afterDamage(c)
		if err != nil {
			return err
		}
		if err := l.cutFront(rest); err != nil {
			return err
		}
		return l.open(Covered{})
	}
	if err != nil {
		return err
	}
	if found.first > 0 {
		if err := CheckCommitted(found.last, l.options.Committed); err != nil {
			return err
		}
	}
	if err := layout.carryOut(f); err != nil {
		return err
	}
	if found.torn != nil {
		if err := l.repair(layout.segments[len(layout.segments)-1], *found.torn); err != nil {
			return err
		}
	}
	l.engine, err = l.options.engine(l.dir, layout.segments, found.last, l.options.SegmentSize, f)
	if err != nil {
		return err
	}
	if found.first > 0 && found.last >= found.first {
		l.first, l.last = found.first, found.last
	}
	l.measure()
	return nil
}

// measure caches the engine's size and oldest index, so that Bytes and Oldest need no lock. The caller holds writing.
func (l *Log) measure() {
	l.bytes.Store(l.engine.size())
	first, last := l.engine.bounds()
	if first > last {
		first = 0
	}
	l.oldest.Store(first)
}

// repair truncates the torn tail or zero-fill that follows the last intact record.
func (l *Log) repair(tail segment, t torn) error {
	path := filepath.Join(l.dir, tail.name)
	if err := l.options.files.truncate(path, t.at); err != nil {
		return fmt.Errorf("truncate torn tail: %w", err)
	}
	if t.zeroed {
		return nil
	}
	l.options.Logger.Warn("truncated the torn tail of the raft log", "path", path, "offset", t.at, "bytes", t.size)
	return nil
}

// IsMonotonic reports that the log cannot have gaps, which makes Raft delete all of it when a snapshot is installed.
func (l *Log) IsMonotonic() bool { return true }

// FirstIndex returns the oldest index that Raft has not deleted, or 0 if the log is empty. GetLog may still find older
// entries (see Oldest).
func (l *Log) FirstIndex() (uint64, error) {
	l.reading.RLock()
	defer l.reading.RUnlock()
	return l.first, nil
}

// LastIndex returns the index of the newest entry, or 0 if the log is empty.
func (l *Log) LastIndex() (uint64, error) {
	l.reading.RLock()
	defer l.reading.RUnlock()
	return l.last, nil
}

// Oldest returns the index of the oldest entry on disk, or 0 if there is none. It is below FirstIndex while deleted
// entries are retained for other members.
func (l *Log) Oldest() uint64 { return l.oldest.Load() }

// Bytes returns the size of the log on disk.
func (l *Log) Bytes() int64 { return l.bytes.Load() }

// Written returns the number of record bytes written since the log was opened.
func (l *Log) Written() uint64 { return l.written.Load() }

// Busy returns how long the current store, sync or DeleteRange has been running, including its wait for the writing
// lock, or 0 if none is running. Each file removal is timed separately. The value keeps growing if the disk hangs.
func (l *Log) Busy() time.Duration {
	now := l.sinceOpened()
	return max(l.storing.read(now), l.syncing.read(now), l.deleting.read(now))
}

func (l *Log) sinceOpened() time.Duration { return l.options.Now().Sub(l.opened) }

// stopwatch lets other goroutines read how long a call has been running.
type stopwatch struct{ began atomic.Int64 } // start time in nanoseconds plus 1, or 0 when stopped

func (s *stopwatch) start(now time.Duration) { s.began.Store(int64(now) + 1) }
func (s *stopwatch) stop()                   { s.began.Store(0) }

// read returns the elapsed time, which is at least 1 ns while running and 0 when stopped.
func (s *stopwatch) read(now time.Duration) time.Duration {
	began := s.began.Load()
	if began == 0 {
		return 0
	}
	return max(now-time.Duration(began-1), 1)
}

// GetLog reads the entry at index into e. The caller must not modify its Data or Extensions. It returns
// raft.ErrLogNotFound for a missing entry and ErrCorrupt for a damaged one. Recent entries are served from memory, even
// after the log has failed.
func (l *Log) GetLog(index uint64, e *raft.Log) error {
	l.reading.RLock()
	found := l.ring.get(index, e)
	l.reading.RUnlock()
	if found {
		return nil
	}
	err := l.readEngine(index, e)
	if err != nil && !errors.Is(err, raft.ErrLogNotFound) {
		l.raise()
	}
	return err
}

func (l *Log) readEngine(index uint64, e *raft.Log) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	if l.failed != nil {
		return l.failed
	}
	first, last := l.engine.bounds()
	if index < first || index > last {
		return raft.ErrLogNotFound
	}
	record, err := l.engine.read(index)
	if err != nil {
		return l.fail(fmt.Errorf("read entry %d: %w", index, err))
	}
	if err := decodeRecord(record, e); err != nil {
		return l.fail(corrupt(l.dir, 0, "entry %d was read back: %v", index, err))
	}
	if e.Index != index {
		return l.fail(corrupt(l.dir, 0, "entry %d was read back: %v", index, errRecordOrder))
	}
	if err := l.cipher.decrypt(e); err != nil {
		return l.fail(fmt.Errorf("read entry %d in %s: %w", index, l.dir, err))
	}
	return nil
}

// StoreLog calls StoreLogs with a single entry.
func (l *Log) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

// StoreLogs appends consecutive entries and returns once they are durable. It retains their Data and Extensions. If the
// first entry leaves a gap after the newest stored one, all earlier entries are dropped; Raft does this only when a
// snapshot covers them. After a disk error the entries may or may not be stored, and the log rejects further
// operations.
func (l *Log) StoreLogs(entries []*raft.Log) error {
	if len(entries) == 0 {
		return nil
	}
	l.storing.start(l.sinceOpened())
	err := l.store(entries)
	l.storing.stop()
	if err != nil {
		l.raise()
	}
	return err
}

func (l *Log) store(entries []*raft.Log) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	if err := l.append(entries); err != nil {
		return err
	}
	if err := l.sync(); err != nil {
		return err
	}
	l.publish(entries)
	return nil
}

// append writes entries to the end of the log without syncing. The caller holds writing.
func (l *Log) append(entries []*raft.Log) error {
	if l.failed != nil {
		return l.failed
	}
	if err := checkConsecutive(entries); err != nil {
		return err
	}
	if err := l.makeRoom(entries[0].Index); err != nil {
		return err
	}
	if err := l.write(entries); err != nil {
		return l.fail(err)
	}
	return nil
}

func checkConsecutive(entries []*raft.Log) error {
	for i, e := range entries {
		if e.Index == 0 || e.Index != entries[0].Index+uint64(i) {
			return fmt.Errorf("store entry %d as number %d of a batch that begins with entry %d", e.Index, i+1, entries[0].Index)
		}
	}
	return nil
}

// makeRoom ensures that index is the engine's next index, resetting the log if there is a gap. The caller holds
// writing.
func (l *Log) makeRoom(index uint64) error {
	first, last := l.engine.bounds()
	switch {
	case index == last+1:
		return nil
	case index <= last && first <= last:
		return fmt.Errorf("store entry %d: the log already contains entry %d", index, last)
	}
	return l.reset(index)
}

func (l *Log) write(entries []*raft.Log) error {
	for i, e := range entries {
		l.encoded = appendRecord(l.encoded[:0], l.cipher.encrypt(e), i)
		l.engine.stage(e.Index, l.encoded)
		l.written.Add(uint64(len(l.encoded)))
	}
	if cap(l.encoded) > maxEncodeKept {
		l.encoded = nil
	}
	return l.engine.flush()
}

// sync makes the appended entries durable. The caller holds writing.
func (l *Log) sync() error {
	if err := failpoint.Try(failpoint.BeforeLogSync); err != nil {
		return l.fail(err)
	}
	began := l.options.Now()
	if err := l.engine.sync(); err != nil {
		return l.fail(err)
	}
	l.options.Observe(l.options.Now().Sub(began))
	failpoint.Pass(failpoint.AfterLogSync)
	return nil
}

// publish makes entries visible to readers. The caller holds writing.
func (l *Log) publish(entries []*raft.Log) {
	l.measure()
	l.reading.Lock()
	defer l.reading.Unlock()
	for _, e := range entries {
		l.ring.push(e)
	}
	if l.first == 0 {
		l.first = entries[0].Index
	}
	l.last = entries[len(entries)-1].Index
}

// fail poisons the log with err, unless it has already failed, and returns the first error. The caller holds writing,
// and must call raise after unlocking it.
func (l *Log) fail(err error) error {
	if l.failed == nil {
		l.failed = fmt.Errorf("raft log: %w", err)
	}
	return l.failed
}

// raise calls Fatal, once, if the log has failed.
func (l *Log) raise() {
	l.writing.Lock()
	err := l.failed
	l.writing.Unlock()
	if err == nil || errors.Is(err, ErrClosed) || !l.raised.CompareAndSwap(false, true) {
		return
	}
	l.options.Fatal(err)
}

// Close waits for running calls and closes the files. Everything that StoreLogs acknowledged is already durable.
// Nothing is written after Close returns, even if the log has failed, so another process may then open the directory.
func (l *Log) Close() error {
	l.truncating.Lock()
	defer l.truncating.Unlock()
	l.writing.Lock()
	defer l.writing.Unlock()
	if errors.Is(l.failed, ErrClosed) {
		return nil
	}
	if l.failed != nil { // closing the engine would retry the fsync, which is unsafe
		l.engine.rest()
		return nil
	}
	l.failed = ErrClosed
	if err := l.engine.close(); err != nil {
		return fmt.Errorf("close raft log: %w", err)
	}
	return nil
}
