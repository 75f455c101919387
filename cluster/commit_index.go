package cluster

import "github.com/hashicorp/raft"

// overlaps reports whether the entries that raft stores now are its own as the leader, to be
// synced while they are replicated. A node that is alone has nothing to do meanwhile.
func (g *group) overlaps() bool {
	r := g.raft.Load()
	return r != nil && r.State() == raft.Leader && !g.members.alone()
}

// commitIndex is the newest entry that is known as committed, and is durable here. Raft's own
// figure may be ahead of that, and must not leave the node (package overlap).
func (g *group) commitIndex() uint64 { return g.overlap.Durable(g.raft.Load().CommitIndex()) }
