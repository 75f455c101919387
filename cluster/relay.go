package cluster

import (
	"context"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/raftfsm"
)

// relay is a request that this node passes on to the leader for a member that cannot reach the leader itself. Operation
// numbers and long-poll turns still belong to the client's node; the relay only passes them through.
type relay struct {
	*gateway
	from     peer.Target
	originID uint64 // wait ID on the originating member; 0 unless the request is a receive
	id       uint64 // wait ID on this node
}

// relayProposal passes another member's command to the leader and returns the leader's response.
func (g *gateway) relayProposal(ctx context.Context, from string, call proposalCall, op raftfsm.Operation) []byte {
	call.relay = false
	r := relay{gateway: g, from: peer.Target{Name: from}}
	return r.pass(ctx, peer.MethodPropose, appendProposal(nil, call, op.Origin, op.Command), nil)
}

// relayReceive passes another member's receive to the leader and returns the leader's response.
func (g *gateway) relayReceive(ctx context.Context, from peer.Target, call receiveCall, op raftfsm.Operation) []byte {
	id, wait := g.waits.enter()
	defer g.waits.leave(id, wait)
	r := relay{gateway: g, from: from, originID: call.id, id: id}
	call.relay, call.id = false, id
	return r.pass(ctx, peer.MethodReceive, appendReceive(nil, call, op.Origin, op.Command), wait.news)
}

// pass sends the request to the leader and waits for the response. The request must not have flagRelay set, so that it
// takes at most one extra hop.
func (r *relay) pass(ctx context.Context, method byte, request []byte, news <-chan turnCall) []byte {
	tenure := r.tenure.Load()
	if !tenure.mayRelay(r.from.Name) {
		return r.notLeader()
	}
	pending, err := r.port.Start(tenure.ctx, tenure.leader, method, request)
	if err != nil {
		return r.notLeader()
	}
	for {
		var response []byte
		select {
		case n := <-news:
			n.response <- r.handleNews(ctx, n)
			continue
		case reply, ok := <-pending.Reply():
			response, err = pending.Result(reply, ok)
		case <-tenure.ctx.Done():
			response, err = pending.Cancel(errTenureOver)
		case <-ctx.Done():
			response, err = pending.Cancel(ctx.Err())
		}
		if err != nil {
			return errorResponse(callError(err))
		}
		return response
	}
}

// handleNews passes a long-poll notification from the leader to the client's node.
func (r *relay) handleNews(ctx context.Context, news turnCall) turnResponse {
	if news.id != r.id {
		return turnResponse{} // meant for an earlier user of this pooled wait
	}
	news.id = r.originID
	return r.sendTurn(ctx, r.from, news)
}

// mayRelay reports whether r leads directly to a leader that is neither this node nor the requesting member.
func (r route) mayRelay(from string) bool {
	return r.known && !r.here && r.via.Name == "" && r.leader.Name != from
}
