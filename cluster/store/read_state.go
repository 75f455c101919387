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

// ReadState calls f with the state of a data directory after the last entry of its log,
// committed or not, and changes nothing. If the log is damaged or has lost entries, f gets
// the state before that place, and the reason as loss. The error is that of f,
// wal.ErrLocked while a node runs, or says why there is no state.
func ReadState(ctx context.Context, dir string, f func(v raftfsm.View, loss error) error) error {
	return Directory{Path: dir}.ReadState(ctx, f)
}

// ReadState is the function of that name for a directory that may be encrypted.
func (d Directory) ReadState(ctx context.Context, f func(v raftfsm.View, loss error) error) (err error) {
	dir := d.Path
	// A folder whose recovery was cut off may be all that is left, and still has its state.
	if err := checkFinished(dir, recovering); err != nil {
		return openError(dir, err)
	}
	if err := wal.CheckDataDir(dir); err != nil {
		return err
	}
	// Neither identity nor vote is needed for the state, so their damage is no obstacle.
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
	last, loss := replayFiles(ctx, dir, key, snapshot, machine)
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

// errReplaced ends the scan of a log that a crash has left behind an installed snapshot.
var errReplaced = errors.New("the snapshot replaces the log")

// replayFiles applies the entries behind a snapshot without opening the log, which would
// repair or refuse it. It returns the index of the last one applied.
func replayFiles(ctx context.Context, dir string, key *encryption.Key, snapshot raft.SnapshotMeta, machine *raftfsm.Machine) (last uint64, err error) {
	last = snapshot.Index
	if err := wal.CheckLogThere(dir); err != nil {
		return last, err
	}
	err = wal.ScanWithKey(filepath.Join(dir, wal.LogDir), key, snapshot.Index, 0, func(e *raft.Log) error {
		switch {
		case e.Index == snapshot.Index && e.Term != snapshot.Term:
			return errReplaced
		case e.Index == snapshot.Index:
			return nil
		case e.Index != last+1:
			return fmt.Errorf("%w: entries %d to %d are missing", wal.ErrCorrupt, last+1, e.Index-1)
		}
		kept := *e
		kept.Data = bytes.Clone(e.Data) // bodies stay in it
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
