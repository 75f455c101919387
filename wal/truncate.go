package wal

import (
	"fmt"
	"path/filepath"
	"slices"
)

// DeleteRange removes the entries in [from, to], ignoring indexes that are not in the log.
//
// At the front, FirstIndex advances immediately, but only whole segments beyond RetainBytes that are not Needed are
// deleted. Entries that remain on disk reappear after a restart. At the back, the deletion is exact, and durable on
// return. A range that covers the whole log empties it, and the next entry may have any index. A range in the middle is
// rejected.
//
// Raft may delete at the front concurrently with StoreLogs.
func (l *Log) DeleteRange(from, to uint64) error {
	return l.takeOff(func(n Needed) ([]segment, error) { return l.deleteRange(from, to, n) })
}

// Trim calls LogOptions.Needed again, and deletes the retained segments that are no longer needed.
func (l *Log) Trim() error { return l.takeOff(l.trim) }

// takeOff runs forget under the truncating lock, and deletes the files of the segments that it returns.
func (l *Log) takeOff(forget func(Needed) ([]segment, error)) error {
	l.truncating.Lock()
	l.deleting.start(l.sinceOpened())
	forgotten, err := forget(l.options.Needed())
	if err == nil {
		err = l.remove(forgotten)
	}
	l.deleting.stop()
	l.truncating.Unlock()
	if err != nil {
		l.raise()
	}
	return err
}

func (l *Log) trim(needed Needed) ([]segment, error) {
	l.writing.Lock()
	defer l.writing.Unlock()
	if l.failed != nil {
		return nil, l.failed
	}
	if l.first <= 1 {
		return nil, nil
	}
	return l.deleteFront(l.first-1, needed)
}

// deleteRange implements DeleteRange, but returns the dropped segments instead of deleting their files.
func (l *Log) deleteRange(from, to uint64, needed Needed) ([]segment, error) {
	l.writing.Lock()
	defer l.writing.Unlock()
	if l.failed != nil {
		return nil, l.failed
	}
	first, last := l.first, l.last // safe without l.reading, since writers also hold l.writing
	switch {
	case last == 0 || from > to || to < first || from > last:
		return nil, nil
	case from <= first && to >= last:
		return nil, l.reset(last + 1)
	case from <= first:
		return l.deleteFront(to, needed)
	case to >= last:
		return nil, l.deleteBack(from - 1)
	}
	return nil, fmt.Errorf("delete entries %d to %d from the middle of %d to %d", from, to, first, last)
}

// deleteFront advances FirstIndex past target, and returns the segments that need not be retained, which the engine has
// dropped. The caller holds writing.
func (l *Log) deleteFront(target uint64, needed Needed) ([]segment, error) {
	l.reading.Lock()
	l.first = target + 1
	l.reading.Unlock()
	least, most := l.options.RetainBytes, max(l.options.RetainBytes, l.options.RetainLimit)
	if l.options.Scarce != nil && l.options.Scarce() {
		least, most = 0, l.options.RetainBytes
	}
	limit := before(needed.Pinned)
	unwanted, err := l.engine.forget(min(limit, before(needed.Wanted)), target, int64(least))
	if err != nil {
		return nil, l.fail(err)
	}
	excess, err := l.engine.forget(limit, target, int64(most))
	if err != nil {
		return nil, l.fail(err)
	}
	l.measure()
	return slices.Concat(unwanted, excess), nil
}

// before returns index-1, or 0 if index is 0.
func before(index uint64) uint64 { return max(index, 1) - 1 }

// remove deletes the files of dropped segments without blocking StoreLogs. A concurrent StoreLogs may reset the log and
// replace the directory. That is safe, because the new log starts after the newest entry and so reuses none of these
// file names.
func (l *Log) remove(forgotten []segment) error {
	l.writing.Lock()
	e := l.engine
	l.writing.Unlock()
	for i := range forgotten {
		l.deleting.start(l.sinceOpened()) // time each file separately, so that a slow disk does not look hung
		if err := e.remove(forgotten[i : i+1]); err != nil {
			l.writing.Lock()
			defer l.writing.Unlock()
			return l.fail(err)
		}
	}
	return nil
}

// deleteBack removes the entries after last, hiding them from readers first. The caller holds writing.
func (l *Log) deleteBack(last uint64) error {
	l.reading.Lock()
	l.ring.truncate(last)
	l.last = last
	l.reading.Unlock()
	if err := l.engine.truncateBack(last); err != nil {
		return l.fail(err)
	}
	l.measure()
	return nil
}

// reset replaces the log by an empty one whose next index is next. The caller
// holds writing.
func (l *Log) reset(next uint64) error {
	l.reading.Lock()
	l.ring.clear()
	l.first, l.last = 0, 0
	l.reading.Unlock()
	if err := l.replace(next); err != nil {
		return l.fail(fmt.Errorf("reset log to begin with entry %d: %w", next, err))
	}
	l.measure()
	return nil
}

// replace closes the engine, swaps in an empty log that starts at index next, and opens a new engine.
func (l *Log) replace(next uint64) error {
	if err := l.engine.close(); err != nil {
		return err
	}
	f, seed := l.options.files, segment{name: segmentName(next), first: next}
	if err := replaceDir(f, l.dir, seed, logFormatFor(l.options.Key)); err != nil {
		return err
	}
	e, err := l.options.engine(l.dir, []segment{seed}, next-1, l.options.SegmentSize, f)
	if err != nil {
		return err
	}
	l.engine = e
	return nil
}

// replaceDir builds an empty log in a sibling directory and renames it into place. finishReset recovers from a crash at
// any step.
func replaceDir(f files, dir string, seed segment, format int) error {
	parent, replacement, old := filepath.Dir(dir), dir+newSuffix, dir+oldSuffix
	if err := buildEmpty(f, replacement, seed, format); err != nil {
		return err
	}
	switch err := f.rename(dir, old); {
	case immovable(err):
		if err := f.removeAll(replacement); err != nil {
			return err
		}
		return emptyInPlace(f, dir, seed)
	case err != nil:
		return err
	}
	if err := f.syncDir(parent); err != nil {
		return err
	}
	if err := f.rename(replacement, dir); err != nil {
		return err
	}
	if err := f.syncDir(parent); err != nil {
		return err
	}
	return f.removeAll(old)
}

// emptyInPlace empties a log whose directory cannot be renamed. Once the RESET file is
// durable the log is empty, whichever segments a crash leaves.
func emptyInPlace(f files, dir string, seed segment) error {
	if err := createEmpty(f, filepath.Join(dir, seed.name+resetSuffix)); err != nil {
		return err
	}
	layout, err := readLayout(dir)
	if err != nil {
		return err
	}
	return layout.carryOut(f)
}

// buildEmpty creates a durable log directory with one empty segment.
func buildEmpty(f files, dir string, seed segment, format int) error {
	if err := f.mkdir(dir); err != nil {
		return err
	}
	if err := createEmpty(f, filepath.Join(dir, seed.name)); err != nil {
		return err
	}
	if err := markFormat(f, dir, format); err != nil { // also syncs dir, which makes the segment's name durable
		return err
	}
	return f.syncDir(filepath.Dir(dir))
}
