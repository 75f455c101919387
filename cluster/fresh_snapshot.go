package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/cluster/raftguard"
)

// CatchUp waits until this node has applied every write that any member acknowledged before the call. It fails like Do.
//
// It commits one entry, which also advances the state's time and lets Raft take a snapshot right after a membership
// change.
func (n *Node) CatchUp(ctx context.Context) error {
	outcome, err := n.Do(ctx, n.tickCommand())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, n.config.RequestTimeout)
	defer cancel()
	return n.awaitApplied(ctx, outcome.Index)
}

// OpenSnapshot takes a snapshot with every write that any member acknowledged before the call, and opens it like
// wal.Snapshots.Open. The snapshot's files are kept until the reader is closed.
func (n *Node) OpenSnapshot(ctx context.Context) (*raft.SnapshotMeta, io.ReadCloser, error) {
	if err := n.CatchUp(ctx); err != nil {
		return nil, nil, err
	}
	if n.stores.Integrity != nil {
		n.stores.Integrity.CheckIndexes()
		for range n.knownDamage().Files { // one repair rewrites only a few segments
			if n.repair(ctx) != nil {
				break
			}
		}
	}
	if err := n.snapshotNow(); err != nil {
		return nil, nil, err
	}
	snapshots := n.stores.Unpinned()
	for {
		newest, err := raftguard.NewestSnapshot(snapshots)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, nil, err
		}
		meta, r, err := snapshots.Open(newest.ID)
		if !errors.Is(err, fs.ErrNotExist) { // ErrNotExist means that a newer snapshot has just replaced this one
			return meta, r, err
		}
	}
}

// snapshotNow takes a snapshot, whether one is due or not.
func (n *Node) snapshotNow() error {
	// Everything that a snapshot writes is in the heap. If it filled the disk, the next log write would stop the node.
	if r := n.gauges.read(); r.lowDisk && r.free < r.heap+n.stores.Bodies.Pending()+n.knownDamage().Bytes {
		return fmt.Errorf("take snapshot: the disk of this node has only %d MiB free", r.free>>20)
	}
	if err := n.group.takeSnapshot(); err != nil {
		return fmt.Errorf("take snapshot: %w", err)
	}
	return nil
}
