package wal

import (
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"
)

// Covered describes the log entries that an intact snapshot replaces, so that damage to them loses nothing. The zero
// value covers none.
type Covered struct {
	index, term uint64 // of the snapshot
	continued   bool   // the node has applied later entries, so its log is known to continue the snapshot
}

func newCovered(index, term, applied uint64) Covered {
	return Covered{index: index, term: term, continued: applied > index}
}

// ReadCovered verifies the newest snapshot of a data directory and returns what it covers, which is nothing if it is
// missing or unreadable. applied is an index that the node is known to have applied.
func ReadCovered(dataDir string, applied uint64) Covered {
	dir := filepath.Join(dataDir, SnapshotDir)
	names, _ := snapshotNames(dir) // opening the snapshots reports an error
	if finished := sortedSnapshots(names); len(finished) > 0 {
		if m, _, err := verifySnapshot(dir, finished[0]); err == nil {
			return newCovered(m.Index, m.Term, applied)
		}
	}
	return Covered{}
}

// skipCovered makes the layout begin after any damage to covered entries, and never after the first entry that is not
// covered. It leaves all other damage, and read errors, for scan to report.
func (l *layout) skipCovered(c Covered) {
	if c.index == 0 || len(l.segments) == 0 {
		return
	}
	l.narrow(c.index, 0)
	rest := slices.Clone(l.segments)
	s := &rest[0]
	data, _ := readFile(filepath.Join(l.dir, s.name), nil)
	end, next, _ := scanRecords(data, s.first, ignoreEntry)
	for next <= c.index {
		size, index := skipDamage(data[s.skip+end:], next, c.index+1)
		if index == 0 {
			break
		}
		s.skip, s.first = s.skip+end+size, index
		end, next, _ = scanRecords(data[s.skip:], s.first, ignoreEntry)
	}
	if lacksLast := next <= c.index || s.first > c.index; lacksLast && len(rest) > 1 && rest[1].first == c.index+1 {
		rest, s = rest[1:], &rest[1]
		data, _ = readFile(filepath.Join(l.dir, s.name), nil)
	}
	// A crash while a snapshot is installed can leave a log that conflicts with it. Without the snapshot's last entry to
	// compare, only a next entry of the same term rules that out.
	var e raft.Log
	record, _, _ := nextFrame(data[s.skip:])
	if s.first > c.index && !c.continued && decodeRecord(record, &e) == nil && e.Term != c.term {
		return
	}
	l.segments = rest
}

// skipDamage returns the size of the damage at the start of data, where entry index belongs, and the index of the entry
// after it, which is at most limit. That index is 0 if the end of the damage cannot be found.
func skipDamage(data []byte, index, limit uint64) (size int, next uint64) {
	// If its two lengths agree, step over the record: a search could mistake part of a message body for a record.
	record, size, _ := nextFrame(data)
	if len(record) >= emptyRecord && recordSize(record) == int64(len(record)) && !isRecord(record, recordIndex(record)) {
		return size, index + 1
	}
	for at := range data {
		if record, _, _ := nextFrame(data[at:]); len(record) >= emptyRecord {
			if next := recordIndex(record); next > index && next <= limit && isRecord(record, next) {
				return at, next
			}
		}
	}
	return 0, 0
}

func ignoreEntry(*raft.Log) error { return nil }

// afterDamage returns the layout without damage to covered entries. It changes nothing, and fails unless the rest of the
// log is intact and reaches LogOptions.Committed.
func (l *Log) afterDamage(c Covered) (layout, error) {
	rest, err := readLayout(l.dir)
	if err != nil {
		return rest, err
	}
	if len(rest.segments) == 0 {
		return rest, corrupt(l.dir, 0, "the log has no files")
	}
	rest.skipCovered(c)
	found, err := rest.scan(l.cipher.decrypt)
	if err != nil {
		return rest, err
	}
	return rest, CheckCommitted(found.last, l.options.Committed)
}

// cutFront deletes everything before a layout that afterDamage returned, atomically, by writing a START file. The engine
// must be closed.
func (l *Log) cutFront(rest layout) error {
	s := rest.segments[0]
	data, err := readFile(filepath.Join(l.dir, s.name), nil)
	if err != nil {
		return err
	}
	if int64(len(data)) < s.size {
		return corrupt(filepath.Join(l.dir, s.name), int64(len(data)), "the segment has changed since it was verified")
	}
	whole, err := readLayout(l.dir)
	if err != nil {
		return err
	}
	if err := whole.carryOut(l.options.files); err != nil { // only one truncation can be pending
		return err
	}
	path := filepath.Join(l.dir, segmentName(s.first)+startSuffix)
	return writeAndRename(l.options.files, path+tempSuffix, path, data[s.skip:s.size])
}
