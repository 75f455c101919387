package backup

import (
	"context"

	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// Restore makes dir the data directory of a single node of a new cluster (store.Restore).
// Its endpoints are paused: the cluster that the backup is of may still be calling them.
// If the backup is encrypted, so is the directory, with the master keys given to Reader.Unlock.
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
	if err := r.prepare(); err != nil { // before dir is touched
		return store.NewCluster{}, err
	}
	return store.Restore(ctx, dir, h.Index, h.Term, r, store.ForceNewOptions{
		NodeName: node, PauseEndpoints: true, Encrypt: encrypt, MasterKeys: r.masterKeys, Services: r.Services,
	})
}
