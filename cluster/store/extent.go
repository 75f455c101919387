package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"holdfast.internal/wal"
)

// KeyCurrentTerm is the key under which Raft keeps its current term in the stable store.
var KeyCurrentTerm = []byte("CurrentTerm")

// Check rejects inconsistent stores that Raft itself would accept (see wal.Extent.Check), and reports whether the group
// still needs to be bootstrapped. It also rolls back a bootstrap that a crash interrupted: Raft writes the term before
// the configuration entry, and would wait forever if that entry were missing.
func (s *Stores) Check() (empty bool, err error) {
	extent, err := s.extent()
	if err != nil {
		return false, err
	}
	if err := extent.Check(); err != nil {
		return false, fmt.Errorf("open group: %w", err)
	}
	if extent.IsBlank() && extent.Term > 0 && !extent.Joining {
		if err := s.Stable.SetUint64(KeyCurrentTerm, 0); err != nil {
			return false, fmt.Errorf("reset term: %w", err)
		}
	}
	return extent.IsBlank(), nil
}

// checkStableThere returns wal.ErrCorrupt if there is a log but no stable store, which is always written first. The
// terms in the log cannot always reveal that loss, because a node can vote before it has any entry.
func checkStableThere(dir string) error {
	log, _ := os.ReadDir(filepath.Join(dir, wal.LogDir)) // opening the log reports an error
	info, err := os.Stat(filepath.Join(dir, wal.StableFile))
	if len(log) > 0 && (errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0) {
		return fmt.Errorf("%w: there is a log, but %s is missing or empty; do not change or delete this directory", wal.ErrCorrupt, wal.StableFile)
	}
	return nil
}

// LastIndex returns the index of the newest entry in the log or in a snapshot.
func (s *Stores) LastIndex() (uint64, error) {
	extent, err := s.extent()
	if err != nil {
		return 0, err
	}
	last, err := s.Log.LastIndex()
	return max(last, extent.Snapshot), err
}

// extent returns the index and term bounds of the log, the newest snapshot and the stable store.
func (s *Stores) extent() (e wal.Extent, err error) {
	e.Joining = s.Identity().Joining
	if e.First, err = s.Log.FirstIndex(); err != nil {
		return e, fmt.Errorf("read first index: %w", err)
	}
	if e.First > 0 {
		last, err := s.lastEntry()
		if err != nil {
			return e, err
		}
		e.LastTerm = last.Term
	}
	snapshots, err := s.Snapshots.List()
	if err != nil {
		return e, fmt.Errorf("list snapshots: %w", err)
	}
	if len(snapshots) > 0 {
		e.Snapshot, e.SnapshotTerm = snapshots[0].Index, snapshots[0].Term
	}
	if e.Term, err = s.Stable.GetUint64(KeyCurrentTerm); err != nil && err.Error() != "not found" {
		return e, fmt.Errorf("read term: %w", err)
	}
	return e, nil
}

func (s *Stores) lastEntry() (*raft.Log, error) {
	last, err := s.Log.LastIndex()
	if err != nil {
		return nil, fmt.Errorf("read last index: %w", err)
	}
	e := &raft.Log{}
	if err := s.Log.GetLog(last, e); err != nil {
		return nil, fmt.Errorf("read last entry: %w", err)
	}
	return e, nil
}
