package wal

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/lib/encryption"
)

// Names of this package's files and directories within a data directory.
const (
	LogDir      = "wal"
	StableFile  = "stable.db"
	SnapshotDir = "snapshots"
	SegmentDir  = "segments"
)

// Report is the result of Verify.
type Report struct {
	Log       LogReport
	Stable    StableReport
	Snapshots []SnapshotReport // newest first
	Segments  SegmentReport
	// Problems lists each damaged file and what is wrong with it. Every problem prevents startup, except damage to
	// individual bodies.
	Problems []string
	// Notes lists harmless observations, such as a torn tail that the next start repairs.
	Notes []string
	// ChecksumsOnly is set if the data is encrypted and no key was given, so nothing was decrypted or decoded.
	ChecksumsOnly bool

	ofBodies []string // the Problems that concern individual bodies
}

// OK reports whether Verify found no problems.
func (r *Report) OK() bool { return len(r.Problems) == 0 }

// Obstacles returns the problems that prevent a node from starting.
func (r *Report) Obstacles() []string {
	return slices.DeleteFunc(slices.Clone(r.Problems), func(p string) bool { return slices.Contains(r.ofBodies, p) })
}

// LogReport summarizes the Raft log. First and Last are 0 if the log is empty.
type LogReport struct {
	Segments    int
	Entries     uint64
	Bytes       int64 // total size of the intact records
	First, Last uint64
	LastTerm    uint64
}

// StableReport holds Raft's term and last vote, which are zero if unset. If Locked is set, a running node holds the
// file and the other fields are unknown.
type StableReport struct {
	Locked   bool
	Term     uint64
	VoteTerm uint64
	VotedFor string // the candidate as raft encodes it
}

// SnapshotReport describes a snapshot that was fully read and verified.
type SnapshotReport struct {
	ID          string
	Index, Term uint64
	Size        int64 // size of state.bin in bytes
}

// Members reads the Raft configuration that this snapshot stores in dataDir.
func (s SnapshotReport) Members(dataDir string) (raft.Configuration, error) {
	m, err := readMeta(filepath.Join(dataDir, SnapshotDir), snapshotName{text: s.ID, index: s.Index, term: s.Term})
	return m.Configuration, err
}

// SegmentReport holds totals for the segments of the newest snapshot.
type SegmentReport struct {
	Segments int
	Bodies   uint64 // includes dead bodies that are still on disk
	Damaged  uint64 // number of corrupt bodies
	Missing  uint64 // bodies that the state refers to and no segment has
	Bytes    int64  // total file size
}

// DecodeState reads the state of a snapshot and returns the numbers of the bodies
// that it refers to, as ranges (first, count) in ascending order.
type DecodeState func(state io.Reader) (live iter.Seq2[uint64, uint64], err error)

// VerifyOptions supplies the information that Verify cannot get from this package's files.
type VerifyOptions struct {
	Decode  DecodeState
	Joining bool // see Extent.Joining
	// Key decrypts an encrypted directory. Without it, only checksums are verified.
	Key *encryption.Key
	// Covered excludes these entries from the check, as LogOptions.Covered does.
	Covered Covered
}

// Verify checks all of this package's files in a data directory. It changes nothing, so it can run while a node is
// running, or after a failure. If o.Decode is set, it decodes the newest snapshot's state, and every body that the
// state refers to must exist. Damage is listed in the report. The error is only for files that could not be read, and
// for ErrNoData.
func Verify(dataDir string, o VerifyOptions) (Report, error) {
	var r Report
	if err := CheckDataDir(dataDir); err != nil {
		return r, err
	}
	if err := r.verifyLog(filepath.Join(dataDir, LogDir), o.Key, o.Covered); err != nil {
		return r, fmt.Errorf("verify raft log: %w", err)
	}
	if err := r.verifyStable(filepath.Join(dataDir, StableFile)); err != nil {
		return r, fmt.Errorf("verify stable store: %w", err)
	}
	newest, err := r.verifySnapshots(filepath.Join(dataDir, SnapshotDir), o.Key)
	if err != nil {
		return r, fmt.Errorf("verify snapshots: %w", err)
	}
	if r.ChecksumsOnly {
		r.note("%s: only checksums were verified, because it is encrypted and no key was given", dataDir)
	}
	snapshot := filepath.Join(dataDir, SnapshotDir)
	live := noBodies
	if len(r.Snapshots) > 0 {
		snapshot = filepath.Join(snapshot, r.Snapshots[0].ID)
		if o.Decode != nil && !r.ChecksumsOnly {
			live = r.decode(filepath.Join(snapshot, stateFile), r.Snapshots[0].ID, o)
		}
	}
	if err := r.verifySegments(filepath.Join(dataDir, SegmentDir), snapshot, newest, live, newBodyCipher(o.Key)); err != nil {
		return r, fmt.Errorf("verify segments: %w", err)
	}
	if err := r.problem(CheckLogThere(dataDir)); err != nil {
		return r, fmt.Errorf("look for raft log: %w", err)
	}
	return r, r.compare(o.Joining)
}

// CheckDataDir returns ErrNoData if dataDir contains none of this package's files, or the error from os.Stat if it does
// not exist.
func CheckDataDir(dataDir string) error {
	if _, err := os.Stat(dataDir); err != nil {
		return err
	}
	for _, name := range []string{LogDir, StableFile, SnapshotDir} {
		if exists(filepath.Join(dataDir, name)) {
			return nil
		}
	}
	return fmt.Errorf("%s: %w", dataDir, ErrNoData)
}

// problem adds err to the report if it is ErrCorrupt, and returns any other error.
func (r *Report) problem(err error) error {
	if !errors.Is(err, ErrCorrupt) {
		return err
	}
	r.Problems = append(r.Problems, err.Error())
	return nil
}

// allowNoKey sets ChecksumsOnly if err reports a missing key, and returns any other error.
func (r *Report) allowNoKey(err error) error {
	if !errors.Is(err, errNoKey) {
		return err
	}
	r.ChecksumsOnly = true
	return nil
}

func (r *Report) note(format string, args ...any) {
	r.Notes = append(r.Notes, fmt.Sprintf(format, args...))
}

func (r *Report) verifyLog(dir string, key *encryption.Key, c Covered) error {
	if !exists(dir) {
		r.note("%s: there is no raft log", dir)
		return nil
	}
	layout, err := readLayout(dir)
	if err != nil {
		return r.problem(err)
	}
	if err := r.allowNoKey(layout.checkFormat(key)); err != nil {
		return r.problem(err)
	}
	if layout.finish != "" {
		r.note("%s: a truncation was interrupted; the next start completes it", filepath.Join(dir, layout.finish))
	}
	layout.skipCovered(c)
	cipher := newEntryCipher(key)
	found, err := scanRunning(layout, func(e *raft.Log) error {
		if err := cipher.decrypt(e); err != nil {
			return err
		}
		if r.Log.Entries == 0 {
			r.Log.First = e.Index
		}
		r.Log.Entries++
		r.Log.Last, r.Log.LastTerm = e.Index, e.Term
		return nil
	})
	for _, s := range layout.segments {
		r.Log.Segments++
		r.Log.Bytes += s.size
	}
	if err == nil {
		r.noteFullTail(layout, found.last+1)
	}
	if found.torn != nil && !found.torn.zeroed {
		r.note("%s: torn tail of %d bytes at offset %d", found.torn.path, found.torn.size, found.torn.at)
	}
	return r.problem(err)
}

// noteFullTail adds a note if the last log file is full, which suggests that newer files were deleted. Startup cannot
// reject such a log, because a crash or truncation at a file boundary looks the same.
func (r *Report) noteFullTail(l layout, next uint64) {
	n := len(l.segments)
	if n == 0 || l.segments[n-1].size < DefaultSegmentSize || exists(filepath.Join(l.dir, segmentName(next))) {
		return
	}
	r.note("%s: the last log file is full, but the file for entry %d, which a node creates immediately, is missing: "+
		"newer files were removed, unless a crash or a new leader truncated the log at exactly this point",
		filepath.Join(l.dir, l.segments[n-1].name), next)
}

func (r *Report) verifyStable(path string) error {
	if !exists(path) {
		r.note("%s: there is no stable store", path)
		return nil
	}
	if info, err := os.Stat(path); err == nil && info.Size() == 0 { // startup treats an empty file as a new store
		r.note("%s: the stable store is empty", path)
		return nil
	}
	stable, err := lockStableFile(path, false, 100*time.Millisecond)
	if errors.Is(err, ErrLocked) {
		r.Stable.Locked = true
		r.note("%s: not verified because a running process has locked it", path)
		return nil
	}
	if err != nil {
		return r.problem(err)
	}
	if stable.recovered {
		r.note("%s: one of the two meta pages is damaged; the term and vote are intact, and the next start repairs it", path)
	}
	f := stable.values.facts()
	r.Stable = StableReport{Term: f.term, VoteTerm: f.voteTerm, VotedFor: f.candidate}
	return stable.Close()
}

// verifySnapshots verifies every finished snapshot, and returns the segments of the newest.
func (r *Report) verifySnapshots(dir string, key *encryption.Key) (newest []segmentFacts, err error) {
	if !exists(dir) {
		r.note("%s: there are no snapshots", dir)
		return nil, nil
	}
	names, err := snapshotNames(dir)
	if err != nil {
		return nil, err
	}
	for i, name := range sortedSnapshots(names) {
		m, segments, err := verifySnapshot(dir, name)
		if err == nil {
			_, err = m.plainState(dir, key)
			err = r.allowNoKey(err)
		}
		switch {
		case err == nil:
			if len(r.Snapshots) == 0 {
				newest = segments
			}
			r.Snapshots = append(r.Snapshots, SnapshotReport{ID: m.ID, Index: m.Index, Term: m.Term, Size: m.Size})
		case !exists(filepath.Join(dir, name.text)): // a newer snapshot replaced it during the check
		case i > 0 && errors.Is(err, ErrCorrupt): // startup never reads an older snapshot
			r.note("%v", err)
		default:
			if err := r.problem(err); err != nil {
				return nil, err
			}
		}
	}
	return newest, nil
}

func verifySnapshot(dir string, name snapshotName) (snapshotMeta, []segmentFacts, error) {
	m, err := readMeta(dir, name)
	if err == nil {
		err = verifyState(filepath.Join(dir, name.text, stateFile), m)
	}
	if err != nil || m.Manifest == "" {
		return m, nil, err
	}
	bodies, err := readManifest(filepath.Join(dir, name.text), m.Manifest)
	return m, bodies.Segments, err
}

// compare runs the startup consistency check across the log, snapshot and stable store. The term of a running node
// cannot be read, but was checked when that node started.
func (r *Report) compare(joining bool) error {
	if !r.OK() {
		return nil
	}
	e := Extent{First: r.Log.First, LastTerm: r.Log.LastTerm, Term: r.Stable.Term, Joining: joining}
	if len(r.Snapshots) > 0 {
		e.Snapshot, e.SnapshotTerm = r.Snapshots[0].Index, r.Snapshots[0].Term
	}
	if r.Stable.Locked {
		e.Term = max(e.LastTerm, e.SnapshotTerm)
	}
	return r.problem(e.Check())
}

// Scan calls visit for each entry in [from, to] of the log in dir, the directory given to OpenLog. If to is 0, it scans
// to the end. It changes nothing, so it can run while a node is running, but may miss entries that are added or removed
// meanwhile. A torn tail ends the scan, and other damage is ErrCorrupt. The entry is valid only during the call. An
// error from visit ends the scan and is returned wrapped.
func Scan(dir string, from, to uint64, visit func(*raft.Log) error) error {
	return ScanWithKey(dir, nil, from, to, visit)
}

// ScanWithKey is like Scan, but decrypts with key. A nil key means no encryption.
func ScanWithKey(dir string, key *encryption.Key, from, to uint64, visit func(*raft.Log) error) error {
	return scanLog(dir, key, from, to, Covered{}, visit)
}

// ScanFromSnapshot is like ScanWithKey from the last entry of a snapshot on, but skips damage to the entries that the
// snapshot covers, which may include that one. applied is as for ReadCovered.
func ScanFromSnapshot(dir string, key *encryption.Key, snapshot raft.SnapshotMeta, applied uint64, visit func(*raft.Log) error) error {
	return scanLog(dir, key, snapshot.Index, 0, newCovered(snapshot.Index, snapshot.Term, applied), visit)
}

func scanLog(dir string, key *encryption.Key, from, to uint64, c Covered, visit func(*raft.Log) error) error {
	layout, err := readLayout(dir)
	if err != nil {
		return fmt.Errorf("scan raft log: %w", err)
	}
	if err := layout.checkFormat(key); err != nil {
		return fmt.Errorf("scan raft log: %w", err)
	}
	layout.narrow(from, to)
	layout.skipCovered(c)
	cipher := newEntryCipher(key)
	_, err = scanRunning(layout, func(e *raft.Log) error {
		if e.Index < from || to != 0 && e.Index > to {
			return nil
		}
		if err := cipher.decrypt(e); err != nil {
			return err
		}
		return visit(e)
	})
	if err != nil {
		return fmt.Errorf("scan raft log: %w", err)
	}
	return nil
}

// narrow drops the segments that have no entry in [from, to] from the layout.
func (l *layout) narrow(from, to uint64) {
	for len(l.segments) > 1 && l.segments[1].first <= from {
		l.segments = l.segments[1:]
	}
	for len(l.segments) > 1 && to != 0 && l.segments[len(l.segments)-1].first > to {
		l.segments = l.segments[:len(l.segments)-1]
	}
}

// scanRunning scans a log that a node may be writing, and skips leading segments that have since been deleted.
func scanRunning(l layout, visit func(*raft.Log) error) (scanned, error) {
	for len(l.segments) > 0 && !exists(filepath.Join(l.dir, l.segments[0].name)) {
		l.segments = l.segments[1:]
	}
	return l.scan(visit)
}
