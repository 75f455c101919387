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
	// listenFor is how long an empty node waits to be contacted by an existing cluster before it proposes a new one.
	listenFor = pingEvery + 50*time.Millisecond

	// claimFor is how long contact from an existing cluster prevents an empty node from bootstrapping.
	claimFor = 3 * time.Second
)

// inquire sends this node's bootstrap status to another node, and returns that node's status.
func (f *bootstrapper) inquire(ctx context.Context, to peer.Target) (standing, error) {
	ctx, cancel := context.WithTimeout(ctx, formTimeout)
	defer cancel()
	return f.exchange(ctx, to, plainJSON(bootstrapRequest{From: f.standing()}))
}

// enter makes this empty node join the cluster of other, if that cluster has added it as a non-voter. Raft traffic is
// accepted from then on. An empty node never joins as a voter, because a voter must still have its data.
func (f *bootstrapper) enter(other standing) {
	f.mu.Lock()
	defer f.mu.Unlock()
	id := f.identity
	if f.broken != nil || stageOf(id) != stageEmpty || other.Stage != member || !slices.Contains(other.Membership.Nonvoters, raft.ServerID(id.RaftID)) {
		return
	}
	id.ClusterID, id.JoinedAt, id.Joining = other.ClusterID, other.Membership.Index, true
	id.Supersedes = other.Supersedes
	if f.broken = f.write(id); f.broken != nil {
		return
	}
	f.identity = id
	f.log.Info("joined the cluster", "cluster_id", id.ClusterID, "raft_id", id.RaftID)
	close(f.formed)
}

// finishJoining waits until a newly joined node has applied the entry that added it, and then clears the Joining flag.
// From then on the node cannot start without data. Until then it is not ready, and so is not promoted to voter.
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

// noteClaim records that member by of an existing cluster contacted this empty node as a fellow member. Nodes in
// --cluster are polled anyway; this covers members that joined after that flag was written.
func (f *bootstrapper) noteClaim(by, cluster string) {
	if slices.ContainsFunc(f.others, func(t peer.Target) bool { return t.Name == by }) {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.claimedUntil = f.elapsed() + claimFor
	f.claim = fmt.Sprintf("%s was contacted by a member of cluster %q that is not listed in its --cluster", f.self.Name, cluster)
}
