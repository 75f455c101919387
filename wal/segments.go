package wal

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/lib/encryption"
)

// SegmentOptions is the configuration of Segments; the zero value is usable.
type SegmentOptions struct {
	// Logger reports files removed at startup, and segments that cannot be removed or merged. Default: none.
	Logger *slog.Logger
	// Now is the clock that times disk writes for pacing. Default time.Now.
	Now func() time.Time
	// Pause is called after each write of at most 1 MiB, with the time to leave the disk to the log. Default
	// time.Sleep.
	Pause func(time.Duration)
	// NoSync disables fsync. Use it only for a directory that is never opened again.
	NoSync bool
	// Key encrypts the bodies on disk. It must equal SnapshotOptions.Key, which OpenSnapshots checks against the data.
	// Default: not encrypted.
	Key *encryption.Key

	salvage bool  // a segment that cannot be opened fails only the reads of its lost bodies
	files   files // replaced by tests
	limits  segmentLimits
}

// segmentLimits control the size and merging of segments. Only tests change the defaults.
type segmentLimits struct {
	bytes  int64  // a segment is full at this many bytes of frames
	bodies uint64 // a segment is full at this many bodies
	small  int64  // a segment with fewer live bytes is merged with its neighbors
	merge  int64  // maximum live bytes that one snapshot merges
}

func (o SegmentOptions) withDefaults() SegmentOptions {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = time.Now //nolint:forbidigo // the default of the injected clock
	}
	if o.Pause == nil {
		o.Pause = time.Sleep
	}
	if o.files == nil {
		o.files = osFiles{}
	}
	if o.NoSync {
		o.files = unsyncedFiles{o.files}
	}
	if o.limits == (segmentLimits{}) {
		o.limits = segmentLimits{bytes: 64 << 20, bodies: 1 << 20, small: 8 << 20, merge: 64 << 20}
	}
	return o
}

// Segments is the on-disk store of message bodies, keyed by body number. It is safe for concurrent use.
//
// Append keeps a body in memory, in the open chunk; until the next snapshot, the Raft log is its durable copy. Only
// snapshots write segment files, so a body that is deleted before then is never written a second time. A snapshot moves
// bodies to disk in four steps:
//
//  1. CloseChunk closes the open chunk at the snapshot's index. Later bodies go to a new chunk.
//  2. WriteLive starts a round, which runs concurrently with apply. The round drops segments without live bodies,
//     merges small or sparse ones up to a byte budget, rewrites repaired ones, and keeps the rest unread. It then
//     writes the live bodies of the closed chunks to new segments. Writes are paced so that they do not delay the log's
//     fsyncs.
//  3. The sink's Close writes the manifest that lists the segments, and makes the snapshot durable with a rename.
//  4. round.commit then installs the new segment list, frees the closed chunks and releases the old segments.
//
// If the snapshot fails, its new segments are deleted, and the chunks stay in memory for the next one. If it may be
// durable because only the last sync failed, the segments of both snapshots are kept until the next start.
//
// The invariants are:
//
//   - Segments are immutable. Their number ranges do not overlap, and are below all chunks in memory.
//   - A live body can always be found by its number, because step 4 swaps chunks for segments atomically under mu.
//   - A file is unlinked only when its reference count reaches zero. References are held by the current list, the
//     retained snapshot, snapshot readers, Held views and a running round, so the newest durable snapshot always has
//     its segments.
//   - A pinned body stays readable, because its file is opened before the unlink and closed after the last pin is read.
//   - Append, Pin and CloseChunk do no disk I/O, because apply calls them. For the same reason, mu is never held during
//     I/O.
//
// The lock order is writing, sink.mu, Snapshots.mu, mu, fileCache.mu.
type Segments struct {
	dir     string
	options SegmentOptions
	files   fileCache
	index   pageCache
	cipher  bodyCipher
	stopped atomic.Bool

	mergeLimit atomic.Pointer[int64] // nil until LimitMerges is called

	writing sync.Mutex // serialises WriteLive; taken before mu

	mu       sync.RWMutex
	open     *openChunk
	closed   []*openChunk   // ascending; their body numbers are above those of all segments
	list     []*bodySegment // current segments, ascending by body number
	version  uint64         // incremented when list and closed change, except by CloseChunk
	unsaved  int64          // total size of the bodies in closed
	known    map[uint64]*bodySegment
	serial   uint64 // last serial used in a file name
	repaired repairs
	// replaced holds the segments that a restore has superseded. The next snapshot releases them, because apply waits
	// for the restore and must not wait for files to be unlinked.
	replaced []*bodySegment
}

// OpenSegments opens the store in dir, creating dir if necessary; its parent must exist. The store is empty until a
// snapshot is restored. Pass it to OpenSnapshots, which opens the segments that the snapshot lists and removes the
// others.
func OpenSegments(dir string, o SegmentOptions) (*Segments, error) {
	s := &Segments{dir: dir, options: o.withDefaults(), cipher: newBodyCipher(o.Key), open: &openChunk{}, known: map[uint64]*bodySegment{}}
	if err := makeDir(s.options.files, dir); err != nil {
		return nil, fmt.Errorf("open segments: %w", err)
	}
	names, err := segmentFiles(dir)
	if err != nil {
		return nil, fmt.Errorf("open segments: %w", err)
	}
	for serial := range names {
		s.serial = max(s.serial, serial)
	}
	return s, nil
}

// segmentFiles returns the names of the segment files in dir, keyed by serial.
func segmentFiles(dir string) (map[uint64]string, error) {
	found, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	names := map[uint64]string{}
	for _, entry := range found {
		if serial, ok := parseSegmentFileName(entry.Name()); ok {
			names[serial] = entry.Name()
		}
	}
	return names, nil
}

// Append stores record under number, which must be one more than in the previous call. The record is not copied and
// must never be modified.
func (s *Segments) Append(number uint64, record []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open.add(number, record)
}

// Pin returns a function that reads the body with that number, or false if there is no such body. Pin itself does no
// I/O. The function may be called at any time and from any goroutine, even after the body is deleted. It reads the disk
// unless the body is in memory, and returns ErrDamagedBody if the body is corrupt. Its first call releases the pin, so
// later calls fail if the body has been removed. Pin may return true for a body that was deleted before the last
// snapshot; the function then returns an error.
func (s *Segments) Pin(number uint64) (func() ([]byte, error), bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	chunk, in := s.find(number)
	if chunk != nil {
		record, found := chunk.find(number)
		return func() ([]byte, error) { return record, nil }, found
	}
	if body, ok := s.repaired.bodies[number]; ok && in != nil {
		return func() ([]byte, error) { return body, nil }, true
	}
	if in != nil {
		return in.pin(number), true
	}
	return nil, false
}

// find returns the chunk or segment whose range contains number, or nil for both. The caller holds mu.
func (s *Segments) find(number uint64) (*openChunk, *bodySegment) {
	if first, limit := s.open.span(); number >= first && number < limit {
		return s.open, nil
	}
	if len(s.closed) > 0 && number >= s.closed[0].first {
		for _, c := range s.closed { // typically one or two chunks, so a linear search is enough
			if first, limit := c.span(); number >= first && number < limit {
				return c, nil
			}
		}
	}
	i := sort.Search(len(s.list), func(i int) bool { return s.list[i].Limit > number })
	if i < len(s.list) && number >= s.list[i].First {
		return nil, s.list[i]
	}
	return nil, nil
}

// CloseChunk marks the point of a snapshot. The next WriteLive must be given every body number that is live at this
// point. At most one snapshot may be between its CloseChunk and the end of its sink, which Raft guarantees. An
// abandoned snapshot needs no WriteLive.
func (s *Segments) CloseChunk() {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.open
	if len(c.records) == 0 {
		return
	}
	_, limit := c.span()
	s.closed = append(s.closed, c)
	s.unsaved += c.bytes
	s.open = &openChunk{first: limit, fixed: true}
}

// Pending returns the total size of the bodies, live or dead, that are in memory awaiting a snapshot.
func (s *Segments) Pending() int64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.open.bytes + s.unsaved
}

// SegmentStats holds totals for the current segment files.
type SegmentStats struct {
	Segments int
	Bodies   uint64 // includes dead bodies that are still on disk
	Bytes    int64  // total file size
}

// Stats returns totals for the current segments.
func (s *Segments) Stats() SegmentStats {
	s.mu.RLock()
	defer s.mu.RUnlock()
	t := SegmentStats{Segments: len(s.list)}
	for _, g := range s.list {
		t.Bodies += g.Count
		t.Bytes += g.Size
	}
	return t
}

// Stop aborts any snapshot that is being written, so that the node can exit. Reads continue to work.
func (s *Segments) Stop() { s.stopped.Store(true) }

// Close calls Stop and closes all files. Later reads from disk fail.
func (s *Segments) Close() error {
	s.Stop()
	return s.files.close()
}

// nextSerial returns an unused serial for a segment's file name.
func (s *Segments) nextSerial() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.serial++
	return s.serial
}

// register adds a segment to s.known with a reference count of one.
func (s *Segments) register(made *bodySegment) *bodySegment {
	s.mu.Lock()
	defer s.mu.Unlock()
	made.files, made.index, made.cipher = &s.files, &s.index, s.cipher
	made.refs = 1
	s.known[made.Serial] = made
	return made
}

// adopt opens the segments that a manifest lists, and takes a reference to each. It returns ErrCorrupt if one is
// missing or damaged.
func (s *Segments) adopt(facts []segmentFacts) ([]*bodySegment, error) {
	adopted := make([]*bodySegment, 0, len(facts))
	for _, f := range facts {
		s.mu.Lock()
		known := s.known[f.Serial]
		if known != nil {
			known.refs++
		}
		s.mu.Unlock()
		if known == nil {
			opened, err := openSegment(s.dir, f)
			if err != nil && s.options.salvage {
				opened, err = segmentWithoutIndex(s.dir, f)
			}
			if err != nil {
				s.forget(adopted)
				return nil, err
			}
			known = s.register(opened)
		}
		adopted = append(adopted, known)
	}
	return adopted, nil
}

// forget releases references to segments without ever deleting their files.
func (s *Segments) forget(held []*bodySegment) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range held {
		if g.refs--; g.refs == 0 {
			delete(s.known, g.Serial)
		}
	}
}

// hold takes another reference to segments that are already referenced. Their files are kept until release.
func (s *Segments) hold(held []*bodySegment) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.holdLocked(held)
}

func (s *Segments) holdLocked(held []*bodySegment) {
	for _, g := range held {
		g.refs++
	}
}

// release drops one reference to each segment, and deletes the files that are no longer referenced.
func (s *Segments) release(held []*bodySegment) {
	var unused []*bodySegment
	s.mu.Lock()
	for _, g := range held {
		if g.refs--; g.refs == 0 {
			delete(s.known, g.Serial)
			unused = append(unused, g)
		}
	}
	s.mu.Unlock()
	for _, g := range unused {
		err := s.files.detach(g)
		if err == nil {
			err = s.pace(func() error { return s.options.files.removeAll(g.path) })
		}
		if err != nil && !errors.Is(err, ErrClosed) {
			s.options.Logger.Warn("cannot remove segment", "err", err) // the next start removes the file
		}
	}
}

// removeOrphans deletes segment files that the newest snapshot does not list. They belong to an older snapshot, or to
// one that never became durable.
func (s *Segments) removeOrphans() error {
	names, err := segmentFiles(s.dir)
	if err != nil {
		return err
	}
	s.mu.RLock()
	maps.DeleteFunc(names, func(serial uint64, _ string) bool { return s.known[serial] != nil })
	s.mu.RUnlock()
	for _, name := range names {
		if err := s.options.files.removeAll(filepath.Join(s.dir, name)); err != nil {
			return fmt.Errorf("remove segment: %w", err)
		}
		s.options.Logger.Info("removed a segment that no snapshot refers to", "segment", name)
	}
	return nil
}

// The pause after a snapshot write lasts as long as the write did, within these bounds. That leaves the disk to the log
// half of the time.
const (
	minPause = time.Millisecond
	maxPause = 20 * time.Millisecond
)

// pace calls write, which writes and syncs at most pieceSize bytes, and then pauses to leave the disk to the log.
func (s *Segments) pace(write func() error) error {
	if s.stopped.Load() {
		return ErrClosed
	}
	began := s.options.Now()
	if err := write(); err != nil {
		return err
	}
	s.options.Pause(min(max(s.options.Now().Sub(began), minPause), maxPause))
	return nil
}
