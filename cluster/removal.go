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

const (
	// leaveAfter is how long a member serves on, not ready, before it is removed: a load balancer
	// has to notice.
	leaveAfter = 2 * time.Second

	// leaveLapses is when a member is ready again whose removal nobody asks for any more.
	leaveLapses = 10 * time.Second
)

var (
	errRemoved      = errors.New("this node was removed from its cluster")
	errOtherRemoved = errors.New("it was removed from the cluster")
	errOtherDir     = errors.New("its data directory is not the one that the member of that name joined with")

	// errNoMember is the answer to the clients of a node that was removed.
	errNoMember = fmt.Errorf("%w: %w", ErrNoLeader, errRemoved)
)

// departure is the time in which a member knows that it is about to be removed. Times are by
// elapsed. It is safe for concurrent use.
type departure struct {
	mu           sync.Mutex
	since, until time.Duration
}

// extend begins the departure or keeps it up, and reports whether it has lasted long enough.
func (d *departure) extend(now time.Duration) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if now >= d.until {
		d.since = now
	}
	d.until = now + leaveLapses
	return now-d.since >= leaveAfter
}

func (d *departure) lasts(now time.Duration) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return now < d.until
}

// askToLeave tells a member that it is about to be removed, and reports whether it can be now.
func (n *Node) askToLeave(ctx context.Context, to peer.Target) bool {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	response, err := n.call(ctx, to, peer.MethodLeave, nil)
	return err == nil && string(response) == "true"
}

// handleLeave is the peer.Handler of askToLeave.
func (n *Node) handleLeave(context.Context, string, []byte) []byte {
	return plainJSON(n.departure.extend(n.config.Elapsed()))
}

// isRemoved reports whether this node has learned, in this life or an earlier one, that it is no
// member any more.
func (g *group) isRemoved() bool { return g.stores.Identity().Removed }

// noticeRemoval writes down that this node was removed, if a membership proves it.
func (g *group) noticeRemoval(m membership) {
	if id := g.stores.Identity(); id.Removed || !m.hasRemoved(g.id, id.JoinedAt) {
		return
	}
	if err := g.stores.Amend(func(id *store.Identity) { id.Removed = true }); err != nil {
		g.failed(err)
	}
}

// removedReason is what a node says that was removed.
func (n *Node) removedReason() string {
	return fmt.Sprintf("%s: stop it; to add it again, start it with an empty data directory and run %s", errRemoved, memberCommandElsewhere(AddMember, n.members.self))
}

// takePart runs the loops of a member until ctx is done or the node is removed. It hangs up on
// others that were removed, who learn why at their next hello.
func (n *Node) takePart(ctx context.Context) {
	var loops sync.WaitGroup
	defer loops.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, loop := range []func(context.Context){upgrades{n.group, n.members}.run, n.pings.run, n.completeChanges, n.finishJoining} {
		loops.Go(func() { loop(ctx) })
	}
	for before := n.group.membership(); !n.group.isRemoved(); {
		if !ctxtime.Sleep(ctx, pingEvery) {
			return
		}
		now := n.group.membership()
		for _, id := range before.ids() {
			if !slices.Contains(now.ids(), id) {
				n.port.CloseConnectionsOf(nameOf(id))
			}
		}
		n.group.noticeRemoval(now)
		before = now
	}
	n.config.Logger.Warn("this node is excluded from the cluster", "reason", n.removedReason())
	n.gateway.drain()
	n.hangUp()
}
