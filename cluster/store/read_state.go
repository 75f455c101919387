package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/lib/encryption"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// ReadState calls f with the state after the last log entry in a data directory, committed or not, without modifying
// the directory. If entries after the snapshot are damaged or missing, f gets the state before them, and loss says why.
// ReadState returns the error of f, wal.ErrLocked if a node is running, or the reason why no state could be read.
func ReadState(ctx context.Context, dir string, f func(v raftfsm.View, loss error) error) error {
	return Directory{Path: dir}.ReadState(ctx, f)
}

// ReadState is like the package-level ReadState, but also supports encrypted directories.
func (d Directory) ReadState(ctx context.Context, f func(v raftfsm.View, loss error) error) (err error) {
	dir := d.Path
	// Allow a directory whose recovery was interrupted: it still has its state, and may be the only copy left.
	if err := checkFinished(dir, recovering); err != nil {
		return openError(dir, err)
	}
	if err := wal.CheckDataDir(dir); err != nil {
		return err
	}
	// Reading the state needs neither the identity nor the vote, so damage to them is ignored.
	if _, _, err := loadIdentity(dir); errors.Is(err, wal.ErrFormat) {
		return openError(dir, err)
	}
	if lock, err := wal.LockStable(filepath.Join(dir, wal.StableFile)); err == nil {
		defer lock.Close() //nolint:errcheck // nothing was written
	} else if errors.Is(err, wal.ErrLocked) {
		return err
	}
	committed, err := readCommitted(dir, nil)
	if err != nil {
		return err
	}
	key, err := d.DataKey()
	if err != nil {
		return err
	}
	snapshots, segments, err := wal.OpenReadOnlyWithKey(dir, key)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, segments.Close()) }()
	machine := d.Services.NewMachine(segments, nil)
	snapshot, err := restoreNewest(snapshots, machine)
	if err != nil {
		return err
	}
	last, loss := replayFiles(ctx, dir, key, snapshot, committed.Mark().Index, machine)
	if loss == nil {
		loss = wal.CheckCommitted(last, committed.Mark().Index)
	} else if !errors.Is(loss, wal.ErrCorrupt) && !errors.Is(loss, fs.ErrNotExist) {
		return loss
	}
	if machine.Settings().ClusterID == "" {
		return errors.Join(fmt.Errorf("%s contains no cluster state", dir), loss)
	}
	machine.View(func(v raftfsm.View) { err = f(v, loss) })
	return err
}

// errReplaced stops the scan of an obsolete log, which remains if a node crashed while installing a snapshot.
var errReplaced = errors.New("the snapshot replaces the log")

// replayFiles applies the entries after a snapshot, and returns the index of the last one applied. It scans the files
// directly, because opening the log would repair or reject a damaged one.
func replayFiles(
	ctx context.Context, dir string, key *encryption.Key, snapshot raft.SnapshotMeta, applied uint64, machine *raftfsm.Machine,
) (last uint64, err error) {
	last = snapshot.Index
	if err := wal.CheckLogThere(dir); err != nil {
		return last, err
	}
	err = wal.ScanFromSnapshot(filepath.Join(dir, wal.LogDir), key, snapshot, applied, func(e *raft.Log) error {
		switch {
		case e.Index == snapshot.Index && e.Term != snapshot.Term:
			return errReplaced
		case e.Index == snapshot.Index:
			return nil
		case e.Index != last+1:
			return fmt.Errorf("%w: entries %d to %d are missing", wal.ErrCorrupt, last+1, e.Index-1)
		}
		kept := *e
		kept.Data = bytes.Clone(e.Data) // the state machine keeps references to the bodies in Data
		if err := applyEntry(machine, &kept); err != nil {
			return fmt.Errorf("apply entry %d: %w", e.Index, err)
		}
		last = e.Index
		return ctx.Err()
	})
	if errors.Is(err, errReplaced) {
		return last, nil
	}
	return last, err
}
