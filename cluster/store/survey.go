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

// SurveyedDir is how far the data directory of a stopped node has come.
type SurveyedDir struct {
	Dir      string
	Identity Identity
	// Of one without entry and snapshot, or in which Refound was cut off, nothing more is known.
	Empty, Unfinished bool

	Term, Index uint64   // of its last entry, committed or not
	Time        sqs.Time // of its last command
	Voters      []string // raft ids, by its last configuration

	Applied       raftfsm.Mark // the newest entry that it knew as committed; format 1 has none
	Heard         []Note       // what the others knew as committed
	DamagedBodies uint64
}

// Survey reads all of a data directory and changes nothing. It fails with wal.ErrLocked if
// a node runs on it, and with wal.ErrCorrupt if none could.
func Survey(dir string) (SurveyedDir, error) { return Directory{Path: dir}.Survey() }

// Survey is the function of that name for a directory that may be encrypted.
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
	report, err := verify(f.Dir, key, machine)
	if err != nil {
		return err
	}
	if obstacles := report.Obstacles(); len(obstacles) > 0 {
		return damageError(obstacles[0])
	}
	if f.Empty = report.Log.Entries == 0 && len(report.Snapshots) == 0; f.Empty {
		return nil
	}
	committed, err := readCommitted(f.Dir, nil)
	if err != nil {
		return err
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
	if err := wal.ScanWithKey(filepath.Join(f.Dir, wal.LogDir), key, f.Index, 0, f.follow); !errors.Is(err, errReplacedLog) {
		return err
	}
	return nil
}

// errReplacedLog ends the reading of a log that a crash left beside the snapshot that replaces it.
var errReplacedLog = errors.New("the log does not connect to the snapshot")

// follow takes in the next entry, from that of the snapshot on.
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

// damageError is a problem of a wal.Report as an error.
type damageError string

func (e damageError) Error() string { return string(e) }

func (damageError) Unwrap() error { return wal.ErrCorrupt }

// IsEmpty reports whether a node that starts on dir would begin with nothing: dir is
// missing, has neither log nor snapshot, or is that of a member which has never been of a
// cluster. One that cannot be read is not empty, and Open says what is wrong with it.
func IsEmpty(dir string) bool {
	id, known, err := loadIdentity(dir)
	return err == nil && (!known || id.ClusterID == "" || checkEmpty(dir) == nil)
}
