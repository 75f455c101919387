package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/lib/ctxtime"
)

const (
	// listenFor is how long a blank node waits to be called by a cluster before it proposes one.
	listenFor = pingEvery + 50*time.Millisecond

	// claimFor is how long such a call keeps it from forming one.
	claimFor = 3 * time.Second
)

// inquire asks a node where it stands, and tells it where this one does.
func (f *bootstrapper) inquire(ctx context.Context, to peer.Target) (standing, error) {
	ctx, cancel := context.WithTimeout(ctx, formTimeout)
	defer cancel()
	return f.exchange(ctx, to, plainJSON(bootstrapRequest{From: f.standing()}))
}

// enter makes a blank node a member of the other's cluster, if that has added it. From then on raft
// is let in. A voter has had data, so a blank node never takes the seat of one.
func (f *bootstrapper) enter(other standing) {
	f.mu.Lock()
	defer f.mu.Unlock()
	id := f.identity
	if f.broken != nil || stageOf(id) != stageEmpty || other.Stage != member || !slices.Contains(other.Membership.Nonvoters, raft.ServerID(id.RaftID)) {
		return
	}
	id.ClusterID, id.JoinedAt, id.Joining = other.ClusterID, other.Membership.Index, true
	if f.broken = f.write(id); f.broken != nil {
		return
	}
	f.identity = id
	f.log.Info("joined the cluster", "cluster_id", id.ClusterID, "raft_id", id.RaftID)
	close(f.formed)
}

// finishJoining writes down that a node which has joined has data, as soon as it has: a start
// without any is refused from then on. Before that it is not ready, and so gets no vote.
func (n *Node) finishJoining(ctx context.Context) {
	id := n.stores.Identity()
	if !id.Joining {
		return
	}
	for n.machine.AppliedIndex() < id.JoinedAt {
		if !ctxtime.Sleep(ctx, retryEvery) {
			return
		}
	}
	if err := n.stores.Amend(func(id *store.Identity) { id.Joining = false }); err != nil {
		n.group.failed(err)
	}
}

// noteClaim hears that a member of a cluster takes this node, which has none, for one of it. Those
// in --cluster are asked anyway; this is for members that joined after it was written.
func (f *bootstrapper) noteClaim(by, cluster string) {
	if slices.ContainsFunc(f.others, func(t peer.Target) bool { return t.Name == by }) {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.claimedUntil = f.elapsed() + claimFor
	f.claim = fmt.Sprintf("%s was contacted by a member of cluster %q that is not listed in its --cluster", f.self.Name, cluster)
}
