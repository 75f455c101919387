package wal

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/hashicorp/raft"
)

// Suffixes of the sibling directories that a log reset uses for the new and the old log.
const (
	newSuffix = ".new"
	oldSuffix = ".old"
)

// resetSuffix marks an empty file that supersedes all segments; see emptyInPlace.
const resetSuffix = ".RESET"

// layout describes the files in a log directory as they will be once any interrupted truncation is completed. carryOut
// makes the changes on disk.
type layout struct {
	dir      string
	segments []segment // ascending, under their current file names
	remove   []string  // files to delete
	finish   string    // name of a .START, .END or .RESET file that becomes a segment
}

// Suffixes of the files that an interrupted truncation leaves. A START file supersedes all segments that begin at or
// before its index, and an END file all that begin at or after its index. A TEMP file is incomplete.
const (
	startSuffix = ".START"
	endSuffix   = ".END"
	tempSuffix  = ".TEMP"

	segmentDigits = 20
)

// readLayout returns the layout of dir without modifying it. Unrecognized files are ignored.
func readLayout(dir string) (layout, error) {
	l := layout{dir: dir}
	entries, err := os.ReadDir(dir) // sorted, so ascending by index
	if err != nil {
		return l, err
	}
	var start, end, reset *segment
	for _, entry := range entries {
		first, suffix, ok := parseSegmentName(entry.Name())
		if !ok {
			continue
		}
		s := segment{name: entry.Name(), first: first}
		switch {
		case suffix == "":
			l.segments = append(l.segments, s)
		case suffix == startSuffix:
			start = &s
		case suffix == endSuffix:
			end = &s
		case suffix == resetSuffix:
			reset = &s
		case strings.HasSuffix(suffix, tempSuffix):
			l.remove = append(l.remove, s.name)
		}
	}
	if start != nil && end != nil {
		return l, corrupt(filepath.Join(dir, end.name), 0, "both a START and an END file exist")
	}
	l.applyStart(start)
	l.applyEnd(end)
	l.applyReset(reset)
	return l, nil
}

func parseSegmentName(name string) (first uint64, suffix string, ok bool) {
	if len(name) < segmentDigits {
		return 0, "", false
	}
	first, err := strconv.ParseUint(name[:segmentDigits], 10, 64)
	return first, name[segmentDigits:], err == nil && first > 0
}

// applyStart updates the layout for an interrupted truncation of the front of the log.
func (l *layout) applyStart(start *segment) {
	if start == nil {
		return
	}
	kept := []segment{*start}
	for _, s := range l.segments {
		if s.first <= start.first {
			l.remove = append(l.remove, s.name)
		} else {
			kept = append(kept, s)
		}
	}
	l.segments, l.finish = kept, start.name
}

// applyEnd updates the layout for an interrupted truncation of the back of the log.
func (l *layout) applyEnd(end *segment) {
	if end == nil {
		return
	}
	var kept []segment
	for _, s := range l.segments {
		if s.first >= end.first {
			l.remove = append(l.remove, s.name)
		} else {
			kept = append(kept, s)
		}
	}
	l.segments, l.finish = append(kept, *end), end.name
}

// applyReset updates the layout for an interrupted in-place reset, which discards all segments.
func (l *layout) applyReset(reset *segment) {
	if reset == nil {
		return
	}
	for _, s := range l.segments {
		l.remove = append(l.remove, s.name)
	}
	l.segments, l.finish = []segment{*reset}, reset.name
}

// carryOut changes the directory to match the layout. For crash safety, the START, END or RESET file is made durable
// before the segments it supersedes are removed, and is renamed only after their removal is durable.
func (l *layout) carryOut(f files) error {
	if len(l.remove) == 0 && l.finish == "" {
		return nil
	}
	if err := f.syncDir(l.dir); err != nil {
		return err
	}
	for _, name := range l.remove {
		if err := f.removeAll(filepath.Join(l.dir, name)); err != nil {
			return fmt.Errorf("remove %s: %w", name, err)
		}
	}
	if err := f.syncDir(l.dir); err != nil {
		return err
	}
	for i := range l.segments {
		s := &l.segments[i]
		if s.name != l.finish {
			continue
		}
		if err := f.rename(filepath.Join(l.dir, s.name), filepath.Join(l.dir, segmentName(s.first))); err != nil {
			return fmt.Errorf("finish truncation: %w", err)
		}
		s.name = segmentName(s.first)
	}
	return f.syncDir(l.dir)
}

// settle syncs the last segment before it is read. The previous process may have been killed before its last sync, or
// that sync may have failed, yet Raft treats everything that OpenLog finds as durable.
func (l *layout) settle(f files) error {
	if len(l.segments) == 0 {
		return nil
	}
	if err := f.settle(filepath.Join(l.dir, l.segments[len(l.segments)-1].name)); err != nil {
		return fmt.Errorf("sync last segment: %w", err)
	}
	return nil
}

// torn describes the bytes that a crash left after the last intact record.
type torn struct {
	path   string // segment's path before any interrupted truncation is completed
	at     int64  // offset at which the last intact record ends
	size   int64  // number of bytes after the last intact record
	zeroed bool   // the bytes are all zeros, i.e. unused zero-fill
}

// scanned is the result of scanning the whole log.
type scanned struct {
	first, last uint64 // last is first-1 for an empty log; both are 0 if there are no segments
	torn        *torn
}

// scan reads and verifies every record, calls visit for each, and fills in the
// sizes of the segments. The entry given to visit is valid during the call.
// It changes nothing on disk.
func (l *layout) scan(visit func(*raft.Log) error) (scanned, error) {
	var result scanned
	var buf []byte
	for i := range l.segments {
		s := &l.segments[i]
		path := filepath.Join(l.dir, s.name)
		if i == 0 {
			result.first, result.last = s.first, s.first-1
		}
		if s.first != result.last+1 {
			return result, corrupt(path, 0, "expected entry %d, but the segment begins with %d: a segment is missing", result.last+1, s.first)
		}
		r := reading{path: path, buf: buf, end: s.skip, next: s.first, isLast: i == len(l.segments)-1}
		if err := r.read(visit); err != nil {
			return result, err
		}
		buf, result.torn = r.buf, r.torn
		s.size, result.last = int64(r.end), r.next-1
	}
	return result, nil
}

// reading tracks the progress of scanning one segment.
type reading struct {
	path   string
	isLast bool
	buf    []byte
	end    int    // offset at which the intact records end
	next   uint64 // Raft index expected next
	torn   *torn
}

// read scans the segment. After apparent damage it rereads from that point, for as long as it finds more intact
// records. A running node may be overwriting zeros in the last segment, so one pass can see stale zeros followed by
// newer records. When the next pass begins, everything before those records has been written.
func (r *reading) read(visit func(*raft.Log) error) error {
	for seen := -1; ; seen = r.end {
		r.torn = nil
		data, err := readFile(r.path, r.buf)
		if err != nil {
			return fmt.Errorf("read segment: %w", err)
		}
		r.buf = data
		if len(data) <= r.end {
			return nil
		}
		end, next, err := scanSegment(data[r.end:], r.next, visit, r.path)
		if err != nil {
			return err
		}
		r.end, r.next = r.end+end, next
		if r.end == len(data) {
			return nil
		}
		r.torn, err = tornTail(r.path, data, r.end, r.next, r.isLast)
		if err == nil || !r.isLast || r.end == seen {
			return err
		}
	}
}

// visitError wraps an error from the visit callback, so that it is not mistaken for damage.
type visitError struct{ err error }

func (e *visitError) Error() string { return e.err.Error() }
func (e *visitError) Unwrap() error { return e.err }

// scanSegment calls scanRecords, but returns only errors from visit. The caller detects damage from end.
func scanSegment(data []byte, first uint64, visit func(*raft.Log) error, path string) (end int, next uint64, err error) {
	end, next, err = scanRecords(data, first, func(e *raft.Log) error {
		if err := visit(e); err != nil {
			return &visitError{err}
		}
		return nil
	})
	if v := (*visitError)(nil); errors.As(err, &v) {
		return end, next, fmt.Errorf("visit entry %d in %s: %w", next, path, v.err)
	}
	return end, next, nil
}

// tornTail returns the torn tail that starts at offset end, or ErrCorrupt if a crash cannot explain the damage.
func tornTail(path string, data []byte, end int, index uint64, isLast bool) (*torn, error) {
	_, _, reason := scanRecords(data[end:], index, func(*raft.Log) error { return nil })
	if !isLast {
		return nil, corrupt(path, int64(end), "entry %d: %v", index, reason)
	}
	if err := checkTorn(data, end, index); err != nil {
		return nil, corrupt(path, int64(end), "entry %d: %v: %v", index, reason, err)
	}
	return &torn{path: path, at: int64(end), size: int64(len(data) - end), zeroed: isZero(data[end:])}, nil
}

// readFile reads a whole file, reusing buf if it is large enough.
func readFile(path string, buf []byte) (data []byte, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if int64(cap(buf)) < info.Size() {
		buf = make([]byte, info.Size())
	}
	data = buf[:info.Size()]
	for n := 0; n < len(data); {
		m, err := f.Read(data[n:])
		if errors.Is(err, io.EOF) { // a stopping node has just truncated its zero-fill
			return data[:n], nil
		}
		if err != nil {
			return nil, err
		}
		n += m
	}
	return data, nil
}

// finishReset recovers from an interrupted log reset. It rolls forward if the old directory was already moved away, and
// rolls back otherwise.
func finishReset(f files, dir string, format int) error {
	replacement, old := dir+newSuffix, dir+oldSuffix
	_, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist) && exists(replacement) && exists(old):
		err := f.rename(replacement, dir)
		if immovable(err) { // an empty log accepts any next index, so the one used here does not matter
			err = buildEmpty(f, dir, segment{name: segmentName(1), first: 1}, format)
		}
		if err != nil {
			return fmt.Errorf("finish reset of log: %w", err)
		}
	case errors.Is(err, fs.ErrNotExist) && exists(old):
		return corrupt(old, 0, "the log was moved aside and its replacement is missing")
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	}
	if !exists(replacement) && !exists(old) {
		return nil
	}
	if err := f.syncDir(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := f.removeAll(replacement); err != nil {
		return fmt.Errorf("remove unfinished log: %w", err)
	}
	if err := f.removeAll(old); err != nil {
		return fmt.Errorf("remove old log: %w", err)
	}
	return f.syncDir(filepath.Dir(dir))
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
