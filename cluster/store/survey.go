package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/lib/encryption"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// SurveyedDir summarizes the Raft progress recorded in the data directory of a stopped node.
type SurveyedDir struct {
	Dir      string
	Identity Identity
	// Empty means no entry and no snapshot; Unfinished means that ForceNew was interrupted. Either leaves the rest
	// unset.
	Empty, Unfinished bool

	Term, Index uint64   // term and index of the last entry, committed or not
	Time        sqs.Time // cluster time of the last command
	Voters      []string // Raft IDs of the voters in the latest configuration

	Applied       raftfsm.Mark // newest entry that the node knew to be committed; zero in format 1
	Heard         []Note       // commit indexes that the other members reported to the node
	DamagedBodies uint64
	// CoveredDamage describes damage to log entries that the snapshot covers. It prevents a start, but not ForceNew.
	CoveredDamage error
}

// Survey reads a whole data directory without modifying it. It fails with wal.ErrLocked if a node is running on the
// directory, and with wal.ErrCorrupt if the directory is too damaged for ForceNew.
func Survey(dir string) (SurveyedDir, error) { return Directory{Path: dir}.Survey() }

// Survey is like the package-level Survey, but also supports encrypted directories.
func (d Directory) Survey() (f SurveyedDir, err error) {
	dir := d.Path
	f.Dir = dir
	if _, err := os.ReadDir(dir); err != nil {
		return f, err
	}
	if err := checkFinished(dir, recovering); err != nil {
		return f, openError(dir, err)
	}
	if f.Identity, _, err = loadIdentity(dir); err != nil {
		return f, openError(dir, err)
	}
	command, err := unfinished(dir)
	if f.Unfinished = command != ""; f.Unfinished || err != nil {
		return f, err
	}
	if f.Empty = IsEmpty(dir); f.Empty {
		return f, nil
	}
	key, err := d.DataKey()
	if err != nil {
		return f, err
	}
	lock, err := wal.LockStable(filepath.Join(dir, wal.StableFile))
	if err != nil {
		return f, err
	}
	err = errors.Join(f.read(key, d.Services.NewShadow()), lock.Close())
	return f, err
}

func (f *SurveyedDir) read(key *encryption.Key, machine *raftfsm.Machine) error {
	report, err := verify(f.Dir, key, machine, wal.Covered{})
	if err != nil {
		return err
	}
	committed, err := readCommitted(f.Dir, nil)
	if obstacles := report.Obstacles(); err == nil && len(obstacles) > 0 {
		f.CoveredDamage = damageError(obstacles[0])
		report, err = verify(f.Dir, key, machine, wal.ReadCovered(f.Dir, committed.Mark().Index))
	}
	if err != nil {
		return err
	}
	if obstacles := report.Obstacles(); len(obstacles) > 0 {
		return damageError(obstacles[0])
	}
	if f.Empty = report.Log.Entries == 0 && len(report.Snapshots) == 0; f.Empty {
		return nil
	}
	f.Applied, f.Heard, f.DamagedBodies = committed.Mark(), committed.Notes(), report.Segments.Damaged
	if len(report.Snapshots) > 0 {
		newest := report.Snapshots[0]
		members, err := newest.Members(f.Dir)
		if err != nil {
			return err
		}
		f.Term, f.Index, f.Voters = newest.Term, newest.Index, voterIDs(members)
		machine.View(func(v raftfsm.View) { f.Time = v.Now() })
	}
	snapshot := raft.SnapshotMeta{Index: f.Index, Term: f.Term}
	if err := wal.ScanFromSnapshot(filepath.Join(f.Dir, wal.LogDir), key, snapshot, f.Applied.Index, f.follow); !errors.Is(err, errReplacedLog) {
		return err
	}
	return nil
}

// errReplacedLog stops the scan of an obsolete log, which remains if a node crashed while installing a snapshot.
var errReplacedLog = errors.New("the log does not connect to the snapshot")

// follow updates f with the next log entry. The scan starts at the snapshot's index.
func (f *SurveyedDir) follow(e *raft.Log) error {
	if e.Index == f.Index && e.Term != f.Term {
		return errReplacedLog
	}
	f.Term, f.Index = e.Term, e.Index
	if e.Type == raft.LogConfiguration {
		f.Voters = voterIDs(raft.DecodeConfiguration(e.Data))
	}
	if e.Type != raft.LogCommand {
		return nil
	}
	at, _, err := raftfsm.DecodeEntry(e.Data)
	if err != nil {
		return fmt.Errorf("entry %d in %s: %w", e.Index, f.Dir, err)
	}
	f.Time = max(f.Time, at)
	return nil
}

func voterIDs(c raft.Configuration) (ids []string) {
	for _, s := range c.Servers {
		if s.Suffrage == raft.Voter {
			ids = append(ids, string(s.ID))
		}
	}
	return ids
}

// damageError turns a problem listed in a wal.Report into an error that wraps wal.ErrCorrupt.
type damageError string

func (e damageError) Error() string { return string(e) }

func (damageError) Unwrap() error { return wal.ErrCorrupt }

// IsEmpty reports whether a node would start without data on dir: the directory is missing, has no log and no snapshot,
// or belongs to a member that was never in a cluster. An unreadable directory is not empty; Open reports its error.
func IsEmpty(dir string) bool {
	id, known, err := loadIdentity(dir)
	return err == nil && (!known || id.ClusterID == "" || checkEmpty(dir) == nil)
}
