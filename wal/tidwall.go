package wal

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"sort"

	"github.com/hashicorp/raft"
	twal "github.com/tidwall/wal"
)

const (
	// maxBatchKept is the largest batch, in bytes, whose buffer is reused for the next batch.
	maxBatchKept = 4 << 20

	// reopenAfter is the number of dropped segments after which tidwall is reopened. Until then it keeps a few hundred
	// bytes for every segment that it has seen.
	reopenAfter = 1024
)

// tidwall implements engine with tidwall/wal. The library neither reports new segments nor syncs the directory, so this
// type tracks segments by repeating the library's size calculation.
//
// The front is truncated by deleting segment files without telling the library, whose TruncateFront rewrites the first
// remaining segment and blocked StoreLogs for 8 ms. This is safe because nothing below bounds is ever read. The back is
// truncated while the library is closed.
type tidwall struct {
	dir         string
	segmentSize int
	files       files

	log       *twal.Log
	batch     twal.Batch
	staged    []int // sizes of the records in batch
	stagedSum int

	segments  []segment // ascending; the last is the active segment
	last      uint64
	bytes     int64
	ahead     *ahead // zero-filler of the segment that was active at the last sync, or nil
	rolled    bool   // a new segment was started since the last sync
	forgotten int    // number of segments dropped since the library was opened
}

// openTidwall opens the engine on a directory that has been scanned and repaired. segments and last, the newest index,
// come from that scan.
func openTidwall(dir string, segments []segment, last uint64, segmentSize int, f files) (engine, error) {
	t := &tidwall{dir: dir, segmentSize: segmentSize, files: f, segments: segments, last: last}
	if len(segments) == 0 {
		t.segments = []segment{{name: segmentName(1), first: 1}}
	}
	for _, s := range t.segments {
		t.bytes += s.size
	}
	if err := t.open(); err != nil {
		return nil, err
	}
	return t, f.syncDir(dir)
}

func (t *tidwall) open() error {
	log, err := twal.Open(t.dir, &twal.Options{
		NoSync:           true, // tidwall.sync syncs the file instead
		SegmentSize:      t.segmentSize,
		SegmentCacheSize: 2,
		AllowEmpty:       true,
		DirPerms:         dirPermissions,
		FilePerms:        filePermissions,
	})
	if err != nil {
		return err
	}
	last, err := log.LastIndex()
	if err != nil {
		return err
	}
	if last != t.last {
		return fmt.Errorf("engine ends at entry %d, the scan at %d", last, t.last)
	}
	t.log, t.forgotten = log, 0
	return nil
}

func segmentName(first uint64) string { return fmt.Sprintf("%020d", first) }

func (t *tidwall) tail() *segment { return &t.segments[len(t.segments)-1] }

func (t *tidwall) bounds() (first, last uint64) { return t.segments[0].first, t.last }

func (t *tidwall) size() int64 { return t.bytes }

func (t *tidwall) stage(index uint64, record []byte) {
	t.batch.Write(index, record)
	t.staged = append(t.staged, len(record))
	t.stagedSum += int(frameSize(len(record)))
}

func (t *tidwall) flush() error {
	if t.ahead != nil {
		if err := t.ahead.makeWay(t.tail().size + int64(t.stagedSum)); err != nil {
			return err
		}
	}
	if err := t.log.WriteBatch(&t.batch); err != nil {
		return fmt.Errorf("write %d records after entry %d: %w", len(t.staged), t.last, err)
	}
	if t.tail().size > int64(t.segmentSize) {
		t.roll()
	}
	for _, size := range t.staged {
		t.last++
		t.grow(frameSize(size))
		if t.tail().size >= int64(t.segmentSize) {
			t.roll()
		}
	}
	if t.stagedSum > maxBatchKept {
		t.batch = twal.Batch{}
	}
	t.staged, t.stagedSum = t.staged[:0], 0
	return nil
}

// frameSize returns the size of an n-byte record including its length prefix.
func frameSize(n int) int64 {
	var length [binary.MaxVarintLen64]byte
	return int64(binary.PutUvarint(length[:], uint64(n)) + n)
}

func (t *tidwall) grow(n int64) {
	t.tail().size += n
	t.bytes += n
}

func (t *tidwall) roll() {
	t.segments = append(t.segments, segment{name: segmentName(t.last + 1), first: t.last + 1})
	t.rolled = true
}

func (t *tidwall) sync() error {
	if t.rolled && t.ahead != nil {
		if err := t.ahead.leave(); err != nil {
			return err
		}
		t.ahead = nil
	}
	if t.ahead == nil {
		var err error
		if t.ahead, err = openAhead(filepath.Join(t.dir, t.tail().name), int64(t.segmentSize)); err != nil {
			return err
		}
	}
	if err := t.ahead.sync(t.tail().size); err != nil {
		return fmt.Errorf("sync segment %s: %w", t.tail().name, err)
	}
	if !t.rolled {
		return nil
	}
	t.rolled = false
	if err := t.files.syncDir(t.dir); err != nil {
		return fmt.Errorf("sync log directory: %w", err)
	}
	return nil
}

// endAhead stops zero-filling, and truncates the active segment to the end of its records.
func (t *tidwall) endAhead() error {
	if t.ahead == nil {
		return nil
	}
	a := t.ahead
	t.ahead = nil
	if err := a.close(t.tail().size); err != nil {
		return fmt.Errorf("truncate segment %s to its records: %w", t.tail().name, err)
	}
	return nil
}

// read returns the record at index. The library panics if a segment has lost records; read returns ErrCorrupt instead.
func (t *tidwall) read(index uint64) (record []byte, err error) {
	defer func() {
		if p := recover(); p != nil || errors.Is(err, twal.ErrCorrupt) {
			err = corrupt(filepath.Join(t.dir, t.segments[t.wholeSegments(index-1)].name), 0, "the segment has changed since it was verified")
		}
	}()
	return t.log.Read(index)
}

func (t *tidwall) forget(limit, target uint64, retain int64) ([]segment, error) {
	whole := t.wholeSegments(target)
	var behind int64
	for _, s := range t.segments[:whole] {
		behind += s.size
	}
	n, most := 0, min(whole, t.wholeSegments(limit))
	for n < most && behind-t.segments[n].size >= retain {
		behind -= t.segments[n].size
		t.bytes -= t.segments[n].size
		n++
	}
	if n == 0 {
		return nil, nil
	}
	forgotten := t.segments[:n]
	t.segments = append([]segment(nil), t.segments[n:]...)
	if t.forgotten += n; t.forgotten >= reopenAfter {
		return forgotten, t.reopen()
	}
	return forgotten, nil
}

func (t *tidwall) segmentAfter(index uint64) uint64 {
	if i := t.wholeSegments(index-1) + 1; i < len(t.segments) {
		return t.segments[i].first
	}
	return 0
}

// endSegment creates the next segment while the library is closed, because that has no call for it. Closing
// durably removes the zero-fill, which only the last segment may have.
func (t *tidwall) endSegment() error {
	if t.tail().size == 0 {
		return nil
	}
	if err := t.close(); err != nil {
		return fmt.Errorf("close engine to start a segment: %w", err)
	}
	t.roll()
	if err := cmp.Or(createEmpty(t.files, filepath.Join(t.dir, t.tail().name)), t.files.syncDir(t.dir)); err != nil {
		return fmt.Errorf("start segment %s: %w", t.tail().name, err)
	}
	return t.open()
}

// wholeSegments returns the number of leading segments with no entry above index, excluding the active segment.
func (t *tidwall) wholeSegments(index uint64) int {
	return sort.Search(len(t.segments)-1, func(i int) bool { return t.segments[i+1].first-1 > index })
}

func (t *tidwall) reopen() error {
	if err := t.close(); err != nil {
		return fmt.Errorf("close engine to reopen it: %w", err)
	}
	if err := t.open(); err != nil {
		return fmt.Errorf("reopen engine: %w", err)
	}
	return nil
}

// remove deletes the files oldest first, and syncs the directory after each, so that a crash leaves no gap. It reads
// only immutable fields, so it needs no lock.
func (t *tidwall) remove(forgotten []segment) error {
	for _, s := range forgotten {
		if err := t.files.removeAll(filepath.Join(t.dir, s.name)); err != nil {
			return fmt.Errorf("remove segment %s: %w", s.name, err)
		}
		// The directory is missing while a reset replaces it, which removes the files too.
		if err := t.files.syncDir(t.dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("sync log directory: %w", err)
		}
	}
	return nil
}

// truncateBack follows the steps of the library's TruncateBack, but syncs the directory between them. Otherwise a power
// loss could persist the removal of a segment but lose the file that replaces it.
func (t *tidwall) truncateBack(last uint64) error {
	if last == t.last {
		return nil
	}
	if err := t.close(); err != nil {
		return fmt.Errorf("close engine to truncate: %w", err)
	}
	n := t.wholeSegments(last - 1)
	size, err := t.endAt(t.segments[n], last)
	if err != nil {
		return fmt.Errorf("truncate after entry %d: %w", last, err)
	}
	for _, s := range t.segments[n+1:] {
		t.bytes -= s.size
	}
	t.segments, t.last = t.segments[:n+1], last
	t.grow(size - t.tail().size)
	return t.open()
}

// endAt replaces s and all later segments with the records of s up to index last, and returns their size in bytes.
func (t *tidwall) endAt(s segment, last uint64) (int64, error) {
	path := filepath.Join(t.dir, s.name)
	data, err := readFile(path, nil)
	if err != nil {
		return 0, err
	}
	end, next, _ := scanRecords(data, s.first, func(e *raft.Log) error {
		if e.Index > last {
			return io.EOF
		}
		return nil
	})
	if next != last+1 {
		return 0, corrupt(path, int64(end), "entry %d is damaged or missing", next)
	}
	if err := writeAndRename(t.files, path+endSuffix+tempSuffix, path+endSuffix, data[:end]); err != nil {
		return 0, err
	}
	layout, err := readLayout(t.dir)
	if err != nil {
		return 0, err
	}
	return int64(end), layout.carryOut(t.files)
}

func (t *tidwall) close() error {
	if err := t.endAhead(); err != nil {
		return err
	}
	return t.log.Close()
}

func (t *tidwall) rest() {
	if t.ahead != nil {
		_ = t.ahead.wait() // the log has already failed, so this error adds nothing
	}
}
