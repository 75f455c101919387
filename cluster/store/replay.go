package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// Replay loads the newest snapshot and all later entries, committed or not, into a new state machine, and returns the
// last index. Raft must not be running on the stores.
func (s *Stores) Replay(ctx context.Context, machine *raftfsm.Machine) (last uint64, err error) {
	return s.replay(ctx, machine, func(uint64) {})
}

// replay is like Replay, but calls before with the index of each entry that it is about to apply.
func (s *Stores) replay(ctx context.Context, machine *raftfsm.Machine, before func(index uint64)) (last uint64, err error) {
	snapshot, err := restoreNewest(s.Snapshots, machine)
	if err != nil {
		return 0, err
	}
	if last, err = s.Log.LastIndex(); err != nil {
		return 0, fmt.Errorf("read last index: %w", err)
	}
	var joint raft.Log
	if s.Log.GetLog(snapshot.Index, &joint) == nil && joint.Term != snapshot.Term {
		return snapshot.Index, nil // the log is obsolete: the node crashed while installing the snapshot
	}
	for index := snapshot.Index + 1; index <= last; index++ {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		var e raft.Log
		if err := s.Log.GetLog(index, &e); err != nil {
			return 0, fmt.Errorf("read entry %d: %w", index, err)
		}
		before(index)
		if err := applyEntry(machine, &e); err != nil {
			return 0, fmt.Errorf("apply entry %d: %w", index, err)
		}
	}
	return max(last, snapshot.Index), nil
}

// restoreNewest restores the newest snapshot into machine and returns its metadata, which is zero if there is none.
func restoreNewest(snapshots raft.SnapshotStore, machine *raftfsm.Machine) (raft.SnapshotMeta, error) {
	list, err := snapshots.List()
	if err != nil || len(list) == 0 {
		return raft.SnapshotMeta{}, err
	}
	meta, r, err := snapshots.Open(list[0].ID)
	if err != nil {
		return raft.SnapshotMeta{}, err
	}
	return *meta, errors.Join(machine.Restore(r), r.Close())
}

// applyEntry applies e to machine. The state machine panics on an unreadable entry; applyEntry returns that as an
// error.
func applyEntry(machine *raftfsm.Machine, e *raft.Log) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case error:
			err = p
		default:
			err = fmt.Errorf("%w: %v", wal.ErrCorrupt, p)
		}
	}()
	if e.Type == raft.LogCommand || e.Type == raft.LogConfiguration {
		machine.Apply(e)
	}
	return nil
}
