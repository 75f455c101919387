package backup

import (
	"context"

	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// Restore turns dir into the data directory of a new single-node cluster (see store.Restore). Deliveries to endpoints
// are paused, because the original cluster may still be calling them. If the backup is encrypted, so is the directory,
// with the master keys given to Reader.Unlock.
func Restore(ctx context.Context, r *Reader, dir, node string) (store.NewCluster, error) {
	return restore(ctx, r, dir, node, r.Header.Encrypted())
}

// RestoreEncrypted is Restore, but encrypts the directory even if the backup is not encrypted.
func RestoreEncrypted(ctx context.Context, r *Reader, dir, node string) (store.NewCluster, error) {
	return restore(ctx, r, dir, node, true)
}

func restore(ctx context.Context, r *Reader, dir, node string, encrypt bool) (store.NewCluster, error) {
	h := r.Header
	if err := wal.CheckFormat("the state in the backup", int(h.StateVersion), 1, raftfsm.StateVersion); err != nil {
		return store.NewCluster{}, err
	}
	if err := r.prepare(); err != nil { // fail on a missing master key before changing dir
		return store.NewCluster{}, err
	}
	return store.Restore(ctx, dir, h.Index, h.Term, r, store.ForceNewOptions{
		NodeName: node, PauseEndpoints: true, Encrypt: encrypt, MasterKeys: r.masterKeys, Services: r.Services,
	})
}
