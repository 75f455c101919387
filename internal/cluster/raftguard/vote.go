package raftguard

import "github.com/hashicorp/raft"

// knownVoter returns the ID of a candidate if it is a voter in this node's configuration, and that
// of any voter otherwise.
//
// Raft v1.8.0 denies its vote to candidates that are no voters in its own configuration, which may
// be out of date: a member that missed a change could never elect the leader that would tell it.
// The algorithm has no such rule (Ongaro's dissertation, section 4.1). Raft uses the ID for that
// check only, and records the vote under the candidate's address. Removed members are kept from
// disrupting the cluster by pre-vote, by the comparison of logs, and by the gate.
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

// RequestPreVote implements raft.WithPreVote, and makes a candidate forget its leader.
//
// Raft v1.8.0 records a leader but stays a candidate if it gets a snapshot of its own term, or an
// append after TimeoutNow. Only followers forget a leader, so it would deny every vote from then on,
// even if that leader is gone. A heartbeat without a sender clears the leader. Its term is the one
// in which this node is a candidate and can no longer win, so it never deposes a leader or raises a
// term. If it comes late, a follower forgets a live leader until its next heartbeat, on which no lease depends.
func (g *Guard) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	if g.StaleLeader() {
		heartbeat := &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: args.ProtocolVersion}, Term: args.Term - 1}
		go g.call(raft.RPC{Command: heartbeat}) // raft's shutdown waits for this method before it closes the guard
	}
	return g.Transport.RequestPreVote(id, target, args, resp)
}

// HasStaleLeader reports whether r is a candidate that has a leader recorded. r is nil while it is opened.
func HasStaleLeader(r *raft.Raft) bool {
	if r == nil || r.State() != raft.Candidate {
		return false
	}
	leader, _ := r.LeaderWithID()
	return leader != ""
}
