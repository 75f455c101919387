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

	// stepDownChecks is how many checks in a row must find a reason and a successor. A reason that
	// all members have, such as a slow entry, begins and ends on each at a slightly different time.
	stepDownChecks = 3

	// stepDownPause follows an attempt to transfer leadership, since commands wait during each.
	stepDownPause = 30 * time.Second
)

// whyNotLead returns why this node cannot do a leader's work, or "" if it can. A leader with such a
// reason transfers leadership, and no member with one is given it. It is part of every ping response,
// so it must be cheap, and must wait for neither the disk nor the state machine.
func (n *Node) whyNotLead() string {
	return cmp.Or(
		n.machineStall(),
		n.readStall(),
		n.snapshotStall(),
		n.damagedSnapshot(),
	)
}

// stepDown transfers leadership whenever this node has a reason to and another member can take over,
// until ctx is done.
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

// fittest returns a voter that keeps up with this node and has no reason not to lead, preferably one
// with disk space. It must be ready if this node serves; under a leader that never began to, nobody is.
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

// roomiest is the member that a leader whose disk is below its reserve transfers leadership to. The
// cluster takes sends while a majority has space, so that disk may fill up and make its node exit,
// which clients of the others do not notice if it is a follower.
//
// It is the ready voter with the most space above its reserve. That must be half of
// the reserve at least, or disks that fill together would pass the leadership around.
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
