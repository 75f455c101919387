package cluster

import (
	"cmp"
	"context"
	"slices"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
)

const (
	// stepDownCheck is how often a leader checks whether it should step down.
	stepDownCheck = time.Second

	// stepDownChecks is how many consecutive checks must find both a reason to step down and a successor. A reason that
	// all members share, such as a slow entry, begins and ends at a slightly different time on each.
	stepDownChecks = 3

	// stepDownPause is the minimum time between leadership transfer attempts, because each attempt delays commands.
	stepDownPause = 30 * time.Second
)

// whyNotLead returns why this node cannot do a leader's work, or "" if it can. A leader with such a reason transfers
// leadership, and a member with one is not chosen as the successor. The result is part of every ping response, so the
// call must be cheap and must not wait for the disk or the state machine.
func (n *Node) whyNotLead() string {
	return cmp.Or(
		n.machineStall(),
		n.readStall(),
		n.snapshotStall(),
		n.damagedSnapshot(),
	)
}

// stepDown transfers leadership whenever this node should not lead and another member can take over, until ctx is done.
func (n *Node) stepDown(ctx context.Context) {
	for checks := 0; ctx.Err() == nil; ctxtime.Sleep(ctx, stepDownCheck) {
		to, reason, ok := n.replacement()
		if checks++; !ok {
			checks = 0
		}
		if checks < stepDownChecks {
			continue
		}
		if err := n.group.transfer(to); err != nil {
			n.config.Logger.Warn("cannot transfer leadership", "reason", reason, "tried", to.Name, "err", err, "again_in", stepDownPause)
		} else {
			n.config.Logger.Warn("leadership transferred", "reason", reason, "to", to.Name)
		}
		checks = 0
		ctxtime.Sleep(ctx, stepDownPause)
	}
}

// replacement returns the member that should lead instead of this node, and why.
func (n *Node) replacement() (to pong, reason string, ok bool) {
	if !n.group.isRaftLeader() {
		return pong{}, "", false
	}
	if reason = n.whyNotLead(); reason != "" {
		to, ok = n.members.fittest(n.group.leading.Load())
	} else if n.group.leading.Load() && n.gauges.read().lowDisk {
		reason = "disk space is below the reserve"
		to, ok = roomiest(n.members.up(), n.members.roster())
	}
	return to, reason, ok
}

// fittest returns a voter that keeps up with this node and has no reason not to lead, preferably one that is not low on
// disk space. The voter must be ready only if serving is set: no member is ready under a leader that never began
// serving.
func (m *members) fittest(serving bool) (pong, bool) {
	fit := slices.DeleteFunc(m.votersUp(m.roster()), func(p pong) bool {
		r, _ := m.newest(p.Name)
		return p.Unfit != "" || p.Draining || !r.keepsUp || serving && !p.Ready
	})
	if len(fit) == 0 {
		return pong{}, false
	}
	return fit[max(slices.IndexFunc(fit, func(p pong) bool { return !p.LowDisk }), 0)], true
}

// roomiest chooses the successor of a leader whose free disk space is below its reserve. The cluster accepts sends
// while a majority has space, so that disk may fill up and make its node exit. If the node is a follower by then,
// clients of the other members do not notice.
//
// The successor is the ready voter with the most free space above its reserve. The margin must be at least half of the
// reserve, or members whose disks fill at the same rate would keep passing leadership around.
func roomiest(up []pong, members roster) (pong, bool) {
	room := func(p pong) int64 { return p.FreeDisk - p.Reserve }
	fit := slices.DeleteFunc(up, func(p pong) bool {
		return !members.votes(p.Name) || !p.Ready || p.Unfit != "" || p.Draining || p.LowDisk || room(p) < p.Reserve/2
	})
	if len(fit) == 0 {
		return pong{}, false
	}
	return slices.MaxFunc(fit, func(a, b pong) int { return cmp.Compare(room(a), room(b)) }), true
}
