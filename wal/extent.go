package wal

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// Extent holds the indexes and terms that must be consistent across the log, the newest snapshot and the stable store
// of a data directory. A value of 0 means absent.
type Extent struct {
	First, LastTerm        uint64 // first index and last term of the log
	Snapshot, SnapshotTerm uint64 // index and term of the newest snapshot
	Term                   uint64 // current term in the stable store
	// Joining is set while the node joins a cluster, when it can have the leader's term but no entries yet.
	Joining bool
}

// IsBlank reports whether there is neither log nor snapshot.
func (e Extent) IsBlank() bool { return e.First == 0 && e.Snapshot == 0 }

// Check returns ErrCorrupt for inconsistencies that Raft would accept at startup but should not:
//
//   - A term above 1, the bootstrap term, without a log or snapshot. Unless the node is joining, it has lost its data.
//   - A term lower than that of an entry, which could let the node vote twice in one term.
//   - A gap between the snapshot and the log.
func (e Extent) Check() error {
	reached := max(e.LastTerm, e.SnapshotTerm)
	switch {
	case e.IsBlank() && e.Term > 1 && !e.Joining:
		return fmt.Errorf("%w: the node is in term %d but has no log and no snapshots; %s", ErrCorrupt, e.Term, advice)
	case e.Term < reached:
		return fmt.Errorf("%w: the log or snapshot has entries from term %d, but %s has term %d; %s", ErrCorrupt, reached, StableFile, e.Term, advice)
	case e.First > e.Snapshot+1:
		return fmt.Errorf("%w: the log begins with entry %d, but the newest snapshot ends at entry %d; %s",
			ErrCorrupt, e.First, e.Snapshot, advice)
	}
	return nil
}

// CheckLogThere returns ErrCorrupt if a data directory has snapshots but no log segment. Every log that was ever opened
// has a segment. OpenLog would otherwise start an empty log, losing the entries after the snapshot.
func CheckLogThere(dataDir string) error {
	dir := filepath.Join(dataDir, LogDir)
	if exists(dir+newSuffix) || exists(dir+oldSuffix) { // a log reset was interrupted
		return nil
	}
	log, err := readLayout(dir)
	if err == nil && len(log.segments) > 0 {
		return nil
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	names, err := snapshotNames(filepath.Join(dataDir, SnapshotDir))
	if errors.Is(err, os.ErrNotExist) || err == nil && len(sortedSnapshots(names)) == 0 {
		return nil
	}
	if err != nil {
		return err
	}
	return corrupt(dir, 0, "there are snapshots, but no log")
}

// CheckCommitted returns ErrCommitted if the log's last index is below an index that the node has applied.
func CheckCommitted(last, committed uint64) error {
	if last < committed {
		return fmt.Errorf("%w: the log ends with entry %d, but this node has applied entry %d: "+
			"log files were removed, truncated or replaced with older copies", ErrCommitted, last, committed)
	}
	return nil
}
