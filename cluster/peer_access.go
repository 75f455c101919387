package cluster

import (
	"context"
	"sync"

	"holdfast.internal/raftfsm"
)

// peerAccess records the highest applied index at which another node has reported that access is enforced. It protects
// a lagging node, which may still see access as open, and an empty node, which has only the default. A report holds
// until this node has applied that index. Later responses without a report do not clear it, because older releases
// never report.
type peerAccess struct {
	asked sync.Once

	mu         sync.Mutex
	clusterID  string
	enforcedAt uint64
}

// note records that another node enforces access as of its applied index enforcedAt; 0 means no report.
func (a *peerAccess) note(clusterID string, enforcedAt uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if enforcedAt > a.enforcedAt || enforcedAt > 0 && clusterID != a.clusterID {
		a.clusterID, a.enforcedAt = clusterID, enforcedAt
	}
}

// isAheadOf reports whether another node enforces access at an index above applied. An empty node passes "" as
// clusterID.
func (a *peerAccess) isAheadOf(clusterID string, applied uint64) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.enforcedAt > applied && (clusterID == "" || clusterID == a.clusterID)
}

// enforcedAt returns the applied index if this node's state enforces access, and 0 otherwise.
func (n *Node) enforcedAt() uint64 {
	if applied := n.machine.AppliedIndex(); n.Settings().Access == raftfsm.PoliciesEnforce {
		return applied
	}
	return 0
}

// PeersEnforce reports whether a node with a newer state has said that access is enforced. On a node
// that has just started, the first call asks all nodes and waits up to a second for them.
func (n *Node) PeersEnforce() bool {
	if !n.HasCaughtUp() {
		n.peerAccess.asked.Do(func() { n.bootstrapper.askAll(context.Background(), nil) })
	}
	return n.peerAccess.isAheadOf(n.clusterID(), n.machine.AppliedIndex())
}

// HasCaughtUp reports whether the node has been current at some time since it started. Until then,
// its settings may be from any point in the cluster's history.
func (n *Node) HasCaughtUp() bool { return n.bootstrapper == nil || n.readiness.hasCaughtUp() }
