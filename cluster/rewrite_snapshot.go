package cluster

import (
	"errors"

	"github.com/hashicorp/raft"
)

var errRaftBusy = errors.New("raft has resumed or is being reopened")

// restoredSnapshot is the snapshot from which the machine was last restored.
type restoredSnapshot struct {
	meta  raft.SnapshotMeta
	calls uint64 // value of raftMachine.calls after the restore
}

// rewriteSnapshot rewrites, from memory, the snapshot from which the state machine was restored.
//
// It is needed because Raft takes no snapshot until it has applied an entry since it was opened, and a leader may be
// unable to commit an entry until a follower has received its snapshot.
func (g *group) rewriteSnapshot() error {
	g.snapshotting <- struct{}{}
	defer func() { <-g.snapshotting }()
	select {
	case g.reopens <- struct{}{}:
		defer func() { <-g.reopens }()
	default:
		return errRaftBusy
	}
	restored := g.guarded.restored.Load()
	state, err := g.machine.Snapshot()
	if err != nil {
		return err
	}
	// Raft's calls are counted before they change the state machine, so an unchanged count proves that state is the
	// restored state.
	if restored == nil || g.guarded.calls.Load() != restored.calls {
		state.Release()
		return errRaftBusy
	}
	return g.stores.WriteSnapshot(restored.meta, state)
}
