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
	// leaveAfter is how long a member keeps serving while unready before it is removed, so that load balancers notice.
	leaveAfter = 2 * time.Second

	// leaveLapses is how long after the last request for its removal a member becomes ready again.
	leaveLapses = 10 * time.Second
)

var (
	errRemoved      = errors.New("this node was removed from its cluster")
	errOtherRemoved = errors.New("it was removed from the cluster")
	errOtherDir     = errors.New("its data directory is not the one that the member of that name joined with")
)

// departure is the period in which a member reports unready because it is about to be removed. Times are on the elapsed
// clock. It is safe for concurrent use.
type departure struct {
	mu           sync.Mutex
	since, until time.Duration
}

// extend starts or prolongs the departure, and reports whether it has lasted for leaveAfter.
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

// askToLeave tells a member that it is about to be removed, and reports whether it has been unready for long enough.
func (n *Node) askToLeave(ctx context.Context, to peer.Target) bool {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	response, err := n.call(ctx, to, peer.MethodLeave, nil)
	return err == nil && string(response) == "true"
}

func (n *Node) handleLeave(context.Context, string, []byte) []byte {
	return plainJSON(n.departure.extend(n.config.Elapsed()))
}

// isRemoved reports whether this node has learned of its removal from the cluster, or that the cluster was superseded.
// The flag survives restarts.
func (g *group) isRemoved() bool { return g.stores.Identity().Removed }

// whyRemoved returns the reason why isRemoved is true.
func (g *group) whyRemoved() error {
	if g.stores.Identity().SupersededBy != "" {
		return errSuperseded
	}
	return errRemoved
}

// noMemberError returns the error that a removed node returns to its clients.
func (g *group) noMemberError() error { return fmt.Errorf("%w: %w", ErrNoLeader, g.whyRemoved()) }

// noticeRemoval persists that this node was removed, if m proves it.
func (g *group) noticeRemoval(m membership) {
	if id := g.stores.Identity(); id.Removed || !m.hasRemoved(g.id, id.JoinedAt) {
		return
	}
	if err := g.stores.Amend(func(id *store.Identity) { id.Removed = true }); err != nil {
		g.failed(err)
	}
}

// removedReason returns the status message of a removed node, with advice for the operator.
func (n *Node) removedReason() string {
	if n.stores.Identity().SupersededBy != "" {
		return n.supersededReason()
	}
	return fmt.Sprintf("%s: stop it; to add it again, start it with an empty data directory and run %s", errRemoved, memberCommandElsewhere(AddMember, n.members.self))
}

// takePart runs a member's background loops until ctx is done or the node is removed. It closes the connections to
// other removed members, which learn of their removal at their next handshake.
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
		n.updateRecoveryPoints(pong{}) // pings do that too, but a single voter has none while its standby is down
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
