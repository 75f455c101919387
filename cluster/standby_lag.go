package cluster

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/sqs"
)

// recoveryPoints holds a cluster time for each standby: the standby has applied every write that was acknowledged
// before that time. That stays true while the standby keeps its data, so voters exchange the times in their ping
// responses and keep the latest, and a new or restarted leader continues where the last one stopped.
type recoveryPoints struct {
	mu    sync.Mutex
	times map[raft.ServerID]sqs.Time // replaced, never modified
}

// updateRecoveryPoints merges the times in another member's ping response, if any, with what this node can tell
// itself, and returns the result. It does not wait for the state machine.
func (n *Node) updateRecoveryPoints(from pong) map[raft.ServerID]sqs.Time {
	points := map[raft.ServerID]sqs.Time{}
	for _, s := range n.members.roster().where(n.group.isStandby) {
		if n.members.hasLostData(s.Name) {
			continue
		}
		points[s.id] = from.RecoveryPoints[s.id]
		if s.id == n.group.id {
			points[s.id] = max(points[s.id], n.machine.AppliedTime())
		} else if now := n.clock.Now(); n.lacksNothing(s.Name) { // on an idle cluster, no entry advances the time
			points[s.id] = max(points[s.id], now)
		}
	}
	replaces := from.Leads && !n.members.roster().votes(n.config.NodeName) // see recoveryPointsToReport
	n.standbys.mu.Lock()
	defer n.standbys.mu.Unlock()
	if !replaces {
		for id, t := range points {
			points[id] = max(t, n.standbys.times[id])
		}
	}
	n.standbys.times = points
	return points
}

// recoveryPointsToReport returns the times for this node's ping response. A non-voter reports only the time of its last
// applied entry: when all voters restart, cluster time can go back that far, and a later point would hide new writes.
func (n *Node) recoveryPointsToReport() map[raft.ServerID]sqs.Time {
	if !n.members.roster().votes(n.config.NodeName) {
		return map[raft.ServerID]sqs.Time{n.group.id: n.machine.AppliedTime()}
	}
	return n.updateRecoveryPoints(pong{})
}

// lacksNothing reports whether this node is the leader, and a member has applied everything that it has acknowledged.
func (n *Node) lacksNothing(name string) bool {
	r, ok := n.members.newest(name)
	return ok && !n.members.hasLostData(name) && n.group.leading.Load() && n.group.lease.holds() && r.Applied >= n.machine.AppliedIndex()
}

// standbyLag returns an upper bound on the age of the oldest acknowledged write that a standby has not applied.
func (n *Node) standbyLag(id raft.ServerID) time.Duration {
	if n.lacksNothing(nameOf(id)) {
		return 0
	}
	point := n.updateRecoveryPoints(pong{})[id]
	if point == 0 {
		point = n.lastNotedTerm(id)
	}
	return max(n.clock.Now().Sub(point), 0)
}

// lastNotedTerm stands in for the recovery point of a standby that is empty, has lost its data, or has been down since
// all voters started. It returns when the term of the last commit index that the standby reported and still has began, or
// else the oldest known term.
func (n *Node) lastNotedTerm(id raft.ServerID) (began sqs.Time) {
	var committed uint64
	for _, note := range n.stores.Committed.Notes() {
		if note.RaftID == string(id) && !n.members.hasLostData(nameOf(id)) {
			committed = note.Committed
		}
	}
	for i, start := range n.machine.History().Starts {
		if i == 0 || start.Index <= committed {
			began = start.At
		}
	}
	return began
}
