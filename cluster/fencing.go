package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/lib/ctxtime"
)

// fenceCheckTimeout is how long a starting member waits for a standby that neither responds nor rejects the connection.
const fenceCheckTimeout = 3 * time.Second

// ErrSuperseded accompanies ErrNoLeader on a node that a failover has fenced.
var ErrSuperseded = errors.New("this node's cluster was superseded in a failover")

// supersedes reports whether this node's cluster has taken over from the one with that ID.
func (n *Node) supersedes(cluster string) bool {
	return slices.Contains(n.stores.Identity().Supersedes, cluster)
}

// noticeSuperseded fences this node if a member reports that the cluster with the ID successor has taken over. The node
// then counts as removed. Unlike a removed member it may still be part of a quorum, so it must stop at once.
func (n *Node) noticeSuperseded(from, successor string) {
	if _, member := n.members.roster().named(from); !member || n.group.isRemoved() {
		return
	}
	if err := n.stores.Amend(func(id *store.Identity) { id.Removed, id.SupersededBy = true, successor }); err != nil {
		n.group.failed(fmt.Errorf("cluster %s has superseded this node's in a failover, so do not restart this node; record that: %w", successor, err))
	}
	notify(n.group.recheck)
	n.tasks.Drain()
	n.hangUp() // the other members learn of the failover when they connect again
}

// supersededReason returns the status message of a superseded node, with advice for the operator.
func (n *Node) supersededReason() string {
	return fmt.Sprintf("%s: send clients to cluster %s; to read the messages that it lacks, stop this node and run `holdfast export DIR` "+
		"on this node's data directory (see docs/standby.md)", ErrSuperseded, n.stores.Identity().SupersededBy)
}

// warnIfUnableToFence logs a warning if the members of a superseded cluster have no peer port to learn that from.
func (n *Node) warnIfUnableToFence() {
	if old := n.stores.Identity().Supersedes; len(old) > 0 && n.members.alone() {
		n.config.Logger.Warn("this node has no peer port, so it cannot fence the old cluster: restart it with --cluster", "supersedes", old)
	}
}

// checkFence tries each standby once, in case it has taken over while this node was down, and then lets the node serve.
// Which non-voters are standbys is unknown until the log is applied, so it tries them all.
func (n *Node) checkFence(ctx context.Context) {
	defer close(n.group.fenceChecked)
	ctx, cancel := context.WithTimeout(ctx, fenceCheckTimeout)
	defer cancel()
	var tries sync.WaitGroup
	for _, s := range n.members.roster().without(n.config.NodeName).where(func(s seat) bool { return !s.votes }) {
		tries.Go(func() {
			for !n.group.isRemoved() {
				// An error without a reason is inconclusive: a handshake over a long distance can outlast a ping.
				if err := n.pings.seek(ctx, n.members.locate(s)); err == nil || peer.Reason(err) != "" || !ctxtime.Sleep(ctx, retryEvery) {
					return
				}
			}
		})
	}
	tries.Wait()
}

// isCheckingFence reports whether checkFence has yet to finish.
func (g *group) isCheckingFence() bool {
	select {
	case <-g.fenceChecked:
		return false
	default:
		return !g.members.alone()
	}
}

// awaitFenceCheck waits until checkFence has finished. It returns false if ctx is done first.
func (g *group) awaitFenceCheck(ctx context.Context) bool {
	if g.isCheckingFence() {
		select {
		case <-g.fenceChecked:
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}
