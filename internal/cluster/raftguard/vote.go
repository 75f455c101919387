package raftguard

import "github.com/hashicorp/raft"

// knownVoter returns the candidate's ID if the candidate is a voter in this node's configuration, and otherwise the ID
// of any voter.
//
// Raft v1.8.0 denies its vote to a candidate that is not a voter in the local configuration, which may be stale. A
// member that missed a membership change could then never elect the leader that would update it. The Raft algorithm has
// no such rule (Ongaro's dissertation, section 4.1). The library uses the ID only for that check, and records the vote
// under the candidate's address. Pre-vote, the log comparison and the connection gate in package cluster keep removed
// members from disrupting the cluster.
func (g *Guard) knownVoter(candidate []byte) []byte {
	known := candidate
	for _, s := range g.Servers() {
		switch {
		case s.Suffrage != raft.Voter:
		case string(s.ID) == string(candidate):
			return candidate
		default:
			known = []byte(s.ID)
		}
	}
	return known
}

// RequestPreVote implements raft.WithPreVote. It also clears a stale leader that a candidate has recorded.
//
// Raft v1.8.0 records a leader but stays a candidate if it receives a snapshot of its own term, or an append after
// TimeoutNow. Only followers clear the leader, so the node would deny every vote from then on, even if that leader is
// gone. A synthetic heartbeat without a sender clears the leader. It carries the term in which this node is a candidate
// and can no longer win, so it never deposes a leader or raises a term. If it arrives late, a follower forgets a live
// leader until the next heartbeat; no lease depends on that.
func (g *Guard) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	if g.StaleLeader() {
		heartbeat := &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: args.ProtocolVersion}, Term: args.Term - 1}
		go g.call(raft.RPC{Command: heartbeat}) // must not block: Raft's shutdown waits for this method before closing the guard
	}
	return g.Transport.RequestPreVote(id, target, args, resp)
}

// HasStaleLeader reports whether r is a candidate that has a leader recorded. r may be nil while Raft is starting.
func HasStaleLeader(r *raft.Raft) bool {
	if r == nil || r.State() != raft.Candidate {
		return false
	}
	leader, _ := r.LeaderWithID()
	return leader != ""
}
