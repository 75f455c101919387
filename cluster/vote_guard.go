package cluster

import "github.com/hashicorp/raft"

// knownVoter returns the ID of a candidate if it is a voter in this node's configuration, and that
// of any voter otherwise.
//
// Raft v1.8.0 denies its vote to candidates that are no voters in its own configuration, which may
// be out of date: a member that missed a change could never elect the leader that would tell it.
// The algorithm has no such rule (Ongaro's dissertation, section 4.1). Raft uses the ID for that
// check only, and records the vote under the candidate's address. Removed members are kept from
// disrupting the cluster by pre-vote, by the comparison of logs, and by the gate.
func (g *guard) knownVoter(candidate []byte) []byte {
	known := candidate
	for _, s := range g.servers() {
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
