package cluster

import (
	"errors"

	"github.com/hashicorp/raft"
)

var errRaftBusy = errors.New("raft has resumed or is being reopened")

// restoredSnapshot is the snapshot from which the machine was last restored.
type restoredSnapshot struct {
	meta  raft.SnapshotMeta
	calls uint64 // raftMachine.calls after the restore
}

// rewriteSnapshot writes the snapshot from which the machine was restored again, from memory.
//
// Raft takes no snapshot until it has applied an entry since it was opened. A leader may be unable
// to commit one until a follower has received its snapshot.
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
	// A call is counted before it changes the machine, so the copy is of the restored state if the count is the same.
	if restored == nil || g.guarded.calls.Load() != restored.calls {
		state.Release()
		return errRaftBusy
	}
	return g.stores.WriteSnapshot(restored.meta, state)
}
