package backup

import (
	"context"

	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// Restore makes dir the data directory of a single node of a new cluster (store.Restore).
// Its endpoints are paused: the cluster that the backup is of may still be calling them.
func Restore(ctx context.Context, r *Reader, dir, node string) (store.Refounded, error) {
	h := r.Header
	if err := wal.CheckFormat("the state in the backup", int(h.StateVersion), 1, raftfsm.StateVersion); err != nil {
		return store.Refounded{}, err
	}
	return store.Restore(ctx, dir, h.Index, h.Term, r, store.Refounding{NodeName: node, PauseEndpoints: true})
}
