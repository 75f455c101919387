package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// Replay gives a new machine the newest snapshot and all entries behind it, committed or
// not, and returns the index of the last one. No raft may run on the stores.
func (s *Stores) Replay(ctx context.Context, machine *raftfsm.Machine) (last uint64, err error) {
	return s.replay(ctx, machine, func(uint64) {})
}

// replay is Replay that tells before the index of each entry that it is about to apply.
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
		return snapshot.Index, nil // it was installed, and a crash left the log that it replaces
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

// restoreNewest returns the zero value if there is no snapshot.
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

// applyEntry turns the panic of a machine that cannot read an entry into an error.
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
