package wal

import (
	"errors"
	"path/filepath"
)

// logDamage is the newest damage that Scrub has found.
type logDamage struct {
	err   error
	index uint64 // an entry of the damaged segment
}

// Scrub verifies the entries on disk. AddDamage then reports any damage. It calls pause and returns errors like
// Snapshots.Scrub.
func (l *Log) Scrub(pause func(bytes int) error) error {
	last, _ := l.LastIndex() // never fails
	for index := l.Oldest(); index > 0 && index <= last; {
		next, size, err := l.verifyFrom(index)
		if err != nil {
			next, err = l.confirmDamage(index)
		}
		if err != nil {
			return err
		}
		if err := pause(size); err != nil {
			return err
		}
		index = next
	}
	return nil
}

// verifyFrom reads the segment with an entry, and returns the index and offset at which its intact records end. It
// fails if that entry is not among them.
func (l *Log) verifyFrom(index uint64) (next uint64, end int, err error) {
	layout, err := readLayout(l.dir)
	if err != nil {
		return 0, 0, asDamage(l.dir, err)
	}
	if layout.narrow(index, index); len(layout.segments) == 0 || layout.segments[0].first > index {
		return 0, 0, corrupt(l.dir, 0, "the segment with entry %d is missing", index)
	}
	path := filepath.Join(l.dir, layout.segments[0].name)
	dropFromCache(path)
	data, err := readFile(path, nil)
	dropFromCache(path)
	if err != nil {
		return 0, 0, asDamage(path, err)
	}
	if end, next, _ = scanRecords(data, layout.segments[0].first, ignoreEntry); next <= index {
		return 0, 0, corrupt(path, int64(end), "entry %d is damaged or missing", next)
	}
	return next, end, nil
}

// confirmDamage repeats verifyFrom under the locks, because a concurrent truncation looks like damage, and records the
// result. It returns the index at which to continue, or 0 at the end of the log.
func (l *Log) confirmDamage(index uint64) (next uint64, err error) {
	l.truncating.Lock()
	defer l.truncating.Unlock()
	l.writing.Lock()
	defer l.writing.Unlock()
	if l.failed != nil {
		return 0, l.failed
	}
	switch first, last := l.engine.bounds(); {
	case index < first:
		return first, nil
	case index > last:
		return 0, nil
	}
	if next, _, err = l.verifyFrom(index); !errors.Is(err, ErrCorrupt) {
		return next, err
	}
	l.damage.Store(&logDamage{err, index})
	return l.engine.segmentAfter(index), nil
}

// AddDamage returns d plus the damage that Scrub has found and Repair has not yet removed.
func (l *Log) AddDamage(d Damage) Damage {
	if found := l.damage.Load(); found != nil {
		d.Files, d.Example, d.Log = d.Files+1, withoutAdvice(found.err), true
	}
	return d
}

// Repair deletes the segments up to the last damaged one, even if other members need their entries. covered is the index
// of a durable snapshot. Repair fails until that covers every entry of those segments.
func (l *Log) Repair(covered uint64) error {
	found := l.damage.Load()
	if found == nil {
		return nil
	}
	err := l.takeOff(func(Needed) ([]segment, error) { return l.forgetThrough(found.index, covered) })
	if err == nil {
		l.damage.CompareAndSwap(found, nil)
	}
	return err
}

// forgetThrough drops the segments up to the one with an entry. If that is the active segment, it first ends it, so
// that the next snapshot covers it.
func (l *Log) forgetThrough(index, covered uint64) ([]segment, error) {
	l.writing.Lock()
	defer l.writing.Unlock()
	if first, last := l.engine.bounds(); l.failed != nil || index < first || index > last {
		return nil, l.failed
	}
	if l.engine.segmentAfter(index) == 0 {
		if err := l.engine.endSegment(); err != nil {
			return nil, l.fail(err)
		}
	}
	next := l.engine.segmentAfter(index)
	if next-1 > covered {
		return nil, errors.New("repair raft log: no snapshot covers all entries of the damaged segment yet")
	}
	forgotten, err := l.engine.forget(next-1, next-1, 0)
	if err != nil {
		return nil, l.fail(err)
	}
	l.reading.Lock()
	if l.first = max(l.first, next); l.first > l.last {
		l.ring.clear()
		l.first, l.last = 0, 0
	}
	l.reading.Unlock()
	l.measure()
	return forgotten, nil
}
