package cluster

import (
	"context"
	"io"
	"time"

	"holdfast.internal/cluster/backup"
	"holdfast.internal/wal"
)

// Backup streams a backup file with every write that any member acknowledged before the call. Bodies that are damaged
// on this node are fetched from other members. The backup is encrypted if this node's data directory is.
func (n *Node) Backup(ctx context.Context) (io.ReadCloser, error) {
	began := n.config.Now().UTC().Truncate(time.Second)
	meta, snapshot, err := n.OpenSnapshot(ctx)
	if err != nil {
		return nil, err
	}
	header := backup.Header{
		ClusterID: n.clusterID(), Node: n.config.NodeName, Version: n.config.Version, StateVersion: n.machine.Version(),
		Time: began, Index: meta.Index, Term: meta.Term, Bytes: meta.Size,
	}
	repair := func(number uint64) ([]byte, error) { return n.damage.recover(number, wal.ErrDamagedBody) }
	if n.stores.Encrypted {
		return backup.NewEncryptedStream(header, n.Keyring(), snapshot, repair), nil
	}
	return backup.NewStream(header, snapshot, repair), nil
}
