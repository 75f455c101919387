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

// KeyCurrentTerm is where raft keeps its term in the stable store.
var KeyCurrentTerm = []byte("CurrentTerm")

// Check finds what raft would start on and should not (wal.Extent.Check), and reports
// whether the group has yet to be bootstrapped. It undoes a bootstrap that a crash cut
// off: raft writes the term first, then the entry that names the members, and without
// the entry it would wait for ever.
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

// checkStableThere returns wal.ErrCorrupt if the stable store is lost, which is written before the log
// is created. The terms in the log do not always show it: a node can vote before it has any entry.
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

// extent is how far the stores reach.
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
