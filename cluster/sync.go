package cluster

import (
	"context"
	"fmt"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
)

// Sync waits until this node has applied every write that any member acknowledged before the call. Unlike CatchUp, it
// writes no log entry, so any client may be allowed to trigger it. It fails with ErrNoLeader.
func (n *Node) Sync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, n.config.RequestTimeout)
	defer cancel()
	outcome, err := n.Do(ctx, raftfsm.Probe())
	if err != nil {
		return err
	}
	return n.awaitApplied(ctx, outcome.Index)
}

// confirmVersion must be called before a command's preconditions are dropped because the state version predates
// raftfsm.GuardVersion. A node that has just started may see an old state in which access was still open, so it syncs
// once. After that, access cannot be enforced until this node has the new version (see obstaclesToEnforce).
func (n *Node) confirmVersion(ctx context.Context) error {
	if n.machine.Version() >= raftfsm.GuardVersion || n.versionConfirmed.Load() {
		return nil
	}
	if err := n.Sync(ctx); err != nil {
		return err
	}
	n.versionConfirmed.Store(true)
	return nil
}

// awaitApplied polls until this node has applied the committed entry at index, which is usually about to arrive.
func (n *Node) awaitApplied(ctx context.Context, index uint64) error {
	for pause := time.Millisecond; n.machine.AppliedIndex() < index; pause = min(2*pause, retryEvery) {
		if !ctxtime.Sleep(ctx, pause) {
			return fmt.Errorf("%w: this node has entry %d of %d", ErrNoLeader, n.machine.AppliedIndex(), index)
		}
	}
	return nil
}
