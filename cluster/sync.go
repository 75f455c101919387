package cluster

import (
	"context"
	"fmt"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
)

// Sync waits until this node has applied all that any member acknowledged before the call. Unlike
// CatchUp it takes no entry, so anybody may cause it. The error is ErrNoLeader.
func (n *Node) Sync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, n.config.RequestTimeout)
	defer cancel()
	outcome, err := n.Do(ctx, raftfsm.Probe())
	if err != nil {
		return err
	}
	return n.awaitApplied(ctx, outcome.Index)
}

// confirmVersion comes before a guard is dropped for want of its state version. A node that has just
// started may be reading a past in which access was open, so it syncs once. Later the switch waits
// for it (obstaclesToEnforce).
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

// awaitApplied waits for an entry that is committed, which mostly is about to arrive.
func (n *Node) awaitApplied(ctx context.Context, index uint64) error {
	for pause := time.Millisecond; n.machine.AppliedIndex() < index; pause = min(2*pause, retryEvery) {
		if !ctxtime.Sleep(ctx, pause) {
			return fmt.Errorf("%w: this node has entry %d of %d", ErrNoLeader, n.machine.AppliedIndex(), index)
		}
	}
	return nil
}
