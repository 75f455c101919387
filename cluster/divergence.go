package cluster

import (
	"fmt"

	"holdfast.internal/raftfsm"
)

// endIfDiverged exits the process if this node's state digests (own) disagree with those of a majority. The node has
// then applied the same entries with a different result, and must not serve another request.
func (n *Node) endIfDiverged(own []raftfsm.IndexedDigest) {
	voters := n.members.roster().voters()
	index, alone := diverged(own, n.members.votersUp(voters), len(voters))
	if !alone {
		return
	}
	n.fatal(ExitDigest, fmt.Errorf("compare digests: at entry %d the state of this node differs from the state of a majority of the members; to return the node to the cluster, %s",
		index, replaceAdvice(n.members.self)))
}

// diverged reports whether, at some index, a majority of the members agree on a digest that differs from this node's.
// Without such a majority it is impossible to tell which node is right.
func diverged(own []raftfsm.IndexedDigest, others []pong, members int) (index uint64, alone bool) {
	for _, d := range own {
		votes := map[uint64]int{}
		for _, p := range others {
			for _, theirs := range p.Digests {
				if theirs.Index == d.Index {
					votes[theirs.Sum]++
				}
			}
		}
		for sum, n := range votes {
			if sum != d.Sum && 2*n > members {
				return d.Index, true
			}
		}
	}
	return 0, false
}
