package store

import (
	"errors"

	"github.com/hashicorp/raft"

	"holdfast.internal/raftfsm"
)

// TakeFirstSnapshot writes the same snapshot of machine that Raft would. Raft must not be running on the stores, and
// they must have no snapshot yet, because the term and configuration are read from the log.
func (s *Stores) TakeFirstSnapshot(machine *raftfsm.Machine) error {
	meta := raft.SnapshotMeta{Index: machine.AppliedIndex()}
	err := s.Scan(1, meta.Index, func(e *raft.Log) error {
		meta.Term = e.Term
		if e.Type == raft.LogConfiguration {
			meta.Configuration, meta.ConfigurationIndex = raft.DecodeConfiguration(e.Data), e.Index
		}
		return nil
	})
	if err != nil {
		return err
	}
	snapshot, err := machine.Snapshot()
	if err != nil {
		return err
	}
	return s.WriteSnapshot(meta, snapshot)
}

// WriteSnapshot stores and releases a snapshot without Raft. It uses only the index, term and configuration in meta.
func (s *Stores) WriteSnapshot(meta raft.SnapshotMeta, snapshot raft.FSMSnapshot) error {
	defer snapshot.Release()
	sink, err := s.Snapshots.Create(raft.SnapshotVersionMax, meta.Index, meta.Term, meta.Configuration, meta.ConfigurationIndex, nil)
	if err != nil {
		return err
	}
	if err := snapshot.Persist(sink); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}
