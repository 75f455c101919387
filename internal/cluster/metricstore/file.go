package metricstore

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"

	"holdfast.internal/internal/lib/atomicfile"
	"holdfast.internal/internal/lib/encryption"
	"holdfast.internal/pure/fields"
)

// The file is a sequence of records: a header, a checkpoint of the whole store, and one record for each later
// minute. Minutes are appended without fsync, so a crash may lose the last ones. The file is replaced by a new
// checkpoint at the first save, after a failure, and when the appended minutes are many or large.
const (
	format = "holdfast metric history 1"

	maxAppendedMinutes = 180     // bounds the time to load the file
	minAppendedBytes   = 1 << 20 // appended bytes that trigger a rewrite; raised to the checkpoint's size if larger
	checkpointPartSize = 64 << 10
)

// After the header, a record is a sequence of items: a kind, the fingerprint of a schema or 0, and the contents.
const (
	itemTable byte = iota + 1
	itemSeries
	itemUpdate
	itemCustom
	itemEnd // ends the checkpoint and each minute
	itemErased
)

var (
	errOtherOwner = errors.New("it belongs to another cluster or node, or has another format or encryption")
	errAheadOfLog = errors.New("it is ahead of the Raft log")
)

// File configures the file in which a store is saved.
type File struct {
	Path string
	// Owner identifies the Raft log that the store's data derives from. A file with another owner is discarded.
	Owner string
	// LastIndex is the last index of the Raft log. A file that has seen later entries is discarded, because the log was
	// emptied or replaced by a stale data directory, and will reuse those indexes.
	LastIndex uint64
	Key       *encryption.Key // nil: not encrypted
	Logger    *slog.Logger
	// DiskIsLow, if not nil, suspends saving while it returns true, to leave the disk space to the Raft log.
	DiskIsLow func() bool
}

type file struct {
	File
	cipher *encryption.Items

	unsaved         map[*table]*update // updates of the last minute, not yet written
	current         bool               // the file is up to date except for unsaved
	end, checkpoint records            // the positions after the last record and after the checkpoint
	failing         bool
}

// Open returns a store with the history that the file has. It never fails: it logs and removes a file
// that it cannot use, and starts empty. The history of a schema that has changed starts empty, too.
func Open(config File, schemas ...*Schema) *Store {
	f := &file{File: config}
	if f.Key != nil {
		f.cipher = f.Key.Items("metric history")
	}
	s := New(schemas...)
	err := f.load(s)
	if err == nil && s.custom.index > f.LastIndex {
		err = errAheadOfLog
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		f.Logger.Warn("metric history discarded", "file", f.Path, "error", err)
		// Remove the file: it may be plaintext on a node that is now encrypted, or be wrongly accepted once the log has
		// grown.
		_ = os.Remove(f.Path) // if this fails, the first Save replaces the file or logs the error
		s = New(schemas...)
	}
	s.file = f
	return s
}

func (f *file) header() string { return format + "\n" + f.Owner }

func (f *file) load(s *Store) error {
	in, err := os.Open(f.Path)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	buffered, position := bufio.NewReader(in), records{cipher: f.cipher}
	if header, err := position.read(buffered, info.Size()); err != nil {
		return fmt.Errorf("header: %w", err)
	} else if string(header) != f.header() {
		return errOtherOwner
	}
	for complete := false; ; {
		record, err := position.read(buffered, info.Size())
		switch {
		case err != nil && !complete:
			return fmt.Errorf("checkpoint: %w", err)
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			f.Logger.Warn("last minutes of the metric history discarded", "file", f.Path, "error", err)
			return nil
		}
		if complete, err = s.loadRecord(record); err != nil {
			return fmt.Errorf("record %d: %w", position.count, err)
		}
	}
}

// loadRecord applies one record to the store, and reports whether the record ends the checkpoint or a minute.
func (s *Store) loadRecord(record []byte) (complete bool, err error) {
	items := fields.Walk{Data: record, Reading: true}
	for len(items.Data) > 0 {
		kind, t := items.Byte(0), s.tableByFingerprint(items.U64(0))
		w := &fields.Walk{Data: items.Bytes(nil), Reading: true}
		switch {
		case kind == itemEnd:
			walkMinutes(w, &s.last)
			complete = true
		case kind == itemCustom:
			s.custom.walk(w, false)
		case kind == itemErased:
			s.walkErased(w)
		case t == nil:
			continue
		case kind == itemTable:
			t.walk(w)
		case kind == itemSeries:
			t.series = append(t.series, &series{})
			t.series[len(t.series)-1].walk(w, len(t.Columns))
		case kind == itemUpdate:
			var u update
			if u.walk(w); w.Err == nil {
				t.apply(&u)
			}
		}
		if err := w.End(); err != nil {
			return false, err
		}
	}
	return complete, items.End()
}

// allTables returns each schema's table, and its table of totals if it has one.
func (s *Store) allTables() (all []*table) {
	for _, t := range s.tables {
		if all = append(all, t); t.totals != nil {
			all = append(all, t.totals)
		}
	}
	return all
}

func (s *Store) tableByFingerprint(fingerprint uint64) *table {
	for _, t := range s.allTables() {
		if t.fingerprint == fingerprint {
			return t
		}
	}
	return nil
}

func (f *file) queue(updates map[*table]*update) {
	f.current, f.unsaved = f.current && f.unsaved == nil, updates
}

// Save writes unsaved changes to the store's file, if there is one. Call it after each Add and at shutdown. A failure
// is logged, and the next call tries again.
func (s *Store) Save() {
	s.writer.Lock()
	defer s.writer.Unlock()
	f := s.file
	if f == nil || f.DiskIsLow != nil && f.DiskIsLow() {
		return
	}
	save := f.appendMinute
	if s.unsavedErasure.Swap(false) || !f.current || f.end.count-f.checkpoint.count >= maxAppendedMinutes ||
		f.end.bytes-f.checkpoint.bytes >= max(minAppendedBytes, f.checkpoint.bytes) {
		save = f.replace
	}
	err := save(s)
	if err != nil && !f.failing {
		f.Logger.Warn("cannot save the metric history", "file", f.Path, "error", err)
	}
	f.unsaved, f.current, f.failing = nil, err == nil, err != nil
}

// recordBuilder collects the items of a record.
type recordBuilder struct{ items, contents fields.Walk }

func (b *recordBuilder) add(kind byte, fingerprint uint64, walk func(*fields.Walk)) {
	b.contents.Data = b.contents.Data[:0]
	walk(&b.contents)
	b.items.Byte(kind)
	b.items.U64(fingerprint)
	b.items.Bytes(b.contents.Data)
}

// finish adds the custom metrics, which must be in one record with their log index, and returns the record.
func (b *recordBuilder) finish(s *Store, checkpoint bool) []byte {
	b.add(itemCustom, 0, func(w *fields.Walk) { s.custom.walk(w, checkpoint) })
	b.add(itemEnd, 0, func(w *fields.Walk) { walkMinutes(w, &s.last) })
	return b.items.Data
}

func (f *file) appendMinute(s *Store) error {
	var b recordBuilder
	for _, t := range s.tables {
		if u := f.unsaved[t]; u != nil {
			b.add(itemUpdate, t.fingerprint, u.walk)
		}
	}
	out, err := os.OpenFile(f.Path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.end.write(out, b.finish(s, false)), out.Close())
}

// replace rewrites the file as a checkpoint. It syncs before renaming, or a crash could lose the whole history.
func (f *file) replace(s *Store) error {
	temp, err := os.OpenFile(f.Path+".tmp", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer atomicfile.Discard(temp)
	f.end = records{cipher: f.cipher}
	if err := f.end.write(temp, []byte(f.header())); err != nil {
		return err
	}
	var b recordBuilder
	b.add(itemErased, 0, s.walkErased)
	for _, t := range s.allTables() {
		b.add(itemTable, t.fingerprint, t.walk)
		for _, series := range s.seriesOf(t) {
			b.add(itemSeries, t.fingerprint, func(w *fields.Walk) { series.walk(w, len(t.Columns)) })
			if len(b.items.Data) < checkpointPartSize {
				continue
			}
			if err := f.end.write(temp, b.items.Data); err != nil {
				return err
			}
			b.items.Data = b.items.Data[:0]
		}
	}
	if err := f.end.write(temp, b.finish(s, true)); err != nil {
		return err
	}
	f.checkpoint = f.end
	return atomicfile.Commit(temp, f.Path)
}
