package wal

import (
	"errors"
	"fmt"
	"path/filepath"
)

// Scrub verifies the entries on disk, up to the first damaged one, which AddDamage then reports. It calls pause and
// returns errors like Snapshots.Scrub.
func (l *Log) Scrub(pause func(bytes int) error) error {
	last, _ := l.LastIndex() // never fails
	for index := l.Oldest(); index > 0 && index <= last; {
		next, size, err := l.verifyFrom(index)
		if err != nil {
			next, err = l.confirmDamage(index)
		}
		if errors.Is(err, ErrCorrupt) {
			return nil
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
	if next, _, err = l.verifyFrom(index); errors.Is(err, ErrCorrupt) {
		l.damage.Store(&err)
	}
	return next, err
}

// AddDamage returns d plus the damage that Scrub has found and Repair has not yet removed.
func (l *Log) AddDamage(d Damage) Damage {
	if err := l.damage.Load(); err != nil {
		d.Files, d.Example, d.Log = d.Files+1, withoutAdvice(*err), true
	}
	return d
}

// Repair deletes the front of the log, including entries that other members may need, so that no damage remains. If an
// entry that is not covered is damaged, it returns an error and changes nothing.
func (l *Log) Repair(c Covered) error {
	defer l.raise()
	l.truncating.Lock()
	defer l.truncating.Unlock()
	l.writing.Lock()
	defer l.writing.Unlock()
	if l.failed != nil {
		return l.failed
	}
	if c.index == 0 {
		return errors.New("repair raft log: there is no intact snapshot")
	}
	_, last := l.engine.bounds()
	rest, err := l.afterDamage(c, last)
	switch {
	case err == nil:
		if err := l.reopenAt(rest); err != nil {
			return l.fail(fmt.Errorf("remove damaged entries: %w", err))
		}
	case last <= c.index:
		if err := l.reset(last + 1); err != nil {
			return err
		}
	default:
		return fmt.Errorf("repair raft log: %s", withoutAdvice(err))
	}
	l.damage.Store(nil)
	return nil
}

// reopenAt reopens the engine without the entries before rest. The caller holds truncating and writing.
func (l *Log) reopenAt(rest layout) error {
	if err := l.engine.close(); err != nil {
		return err
	}
	if err := l.cutFront(rest); err != nil {
		return err
	}
	return l.open(Covered{})
}
