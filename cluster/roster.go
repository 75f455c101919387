package cluster

import (
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
)

// seat is one member's entry in Raft's configuration.
type seat struct {
	peer.Target               // has no address if the member has only ever run as a single node
	id          raft.ServerID // empty if the member is known only from --cluster
	votes       bool
}

// is reports whether id matches the member's Raft ID. Any id matches if that ID is unknown.
func (s seat) is(id string) bool { return s.id == "" || s.id == raft.ServerID(id) }

// roster is an immutable list of members, sorted by name.
type roster []seat

func rosterOf(servers []raft.Server) roster {
	r := make(roster, len(servers))
	for i, s := range servers {
		r[i] = seat{Target: peer.Target{Name: nameOf(s.ID)}, id: s.ID, votes: s.Suffrage == raft.Voter}
		if target, err := peer.ParseTarget(string(s.Address)); err == nil {
			r[i].Address = target.Address
		}
	}
	return r.sorted()
}

func (r roster) sorted() roster {
	return slices.SortedFunc(slices.Values(r), func(a, b seat) int { return strings.Compare(a.Name, b.Name) })
}

func (r roster) where(keep func(seat) bool) roster {
	return slices.DeleteFunc(slices.Clone(r), func(s seat) bool { return !keep(s) })
}

func (r roster) voters() roster { return r.where(func(s seat) bool { return s.votes }) }

func (r roster) without(name string) roster {
	return r.where(func(s seat) bool { return s.Name != name })
}

func (r roster) named(name string) (seat, bool) {
	for _, s := range r {
		if s.Name == name {
			return s, true
		}
	}
	return seat{}, false
}

// has reports whether the member is in r, at whatever address and with or without a vote.
func (r roster) has(member seat) bool {
	s, ok := r.named(member.Name)
	return ok && s.id == member.id
}

// votes reports whether the member of that name is a voter.
func (r roster) votes(name string) bool {
	s, _ := r.named(name)
	return s.votes
}

// isMajority reports whether the predicate holds for more than half of the voters.
func (r roster) isMajority(such func(name string) bool) bool {
	lead := 0
	for _, s := range r {
		switch {
		case !s.votes:
		case such(s.Name):
			lead++
		default:
			lead--
		}
	}
	return lead > 0
}

func (r roster) names() []string {
	names := make([]string, len(r))
	for i, s := range r {
		names[i] = s.Name
	}
	return names
}

// String lists the names.
func (r roster) String() string { return strings.Join(r.names(), ", ") }

// membership is a committed Raft configuration. Raft exposes only its latest configuration, which a new leader may
// revert, and does not expose its index.
type membership struct {
	Index     uint64          `json:"index"` // log index of the configuration; 0 if none is known
	Voters    []raft.ServerID `json:"voters"`
	Nonvoters []raft.ServerID `json:"nonvoters,omitempty"`
}

func (m membership) ids() []raft.ServerID { return slices.Concat(m.Voters, m.Nonvoters) }

// hasRemoved reports whether the node that joined at index joinedAt has since been removed. Raft IDs are never reused,
// so a true result is final, even if m comes from a member that is far behind.
func (m membership) hasRemoved(id raft.ServerID, joinedAt uint64) bool {
	return m.Index > joinedAt && !slices.Contains(m.ids(), id)
}

// appliedMembership holds the newest configuration that this node has applied or restored. It has one writer at a time.
type appliedMembership struct{ newest atomic.Pointer[membership] }

func (a *appliedMembership) load() membership {
	if m := a.newest.Load(); m != nil {
		return *m
	}
	return membership{}
}

func (a *appliedMembership) note(index uint64, c raft.Configuration) {
	if index <= a.load().Index { // a reopened Raft instance replays its log
		return
	}
	m := membership{Index: index}
	for _, s := range c.Servers {
		if s.Suffrage == raft.Voter {
			m.Voters = append(m.Voters, s.ID)
		} else {
			m.Nonvoters = append(m.Nonvoters, s.ID)
		}
	}
	a.newest.Store(&m)
}

// membership returns the newest configuration that this node knows to be committed.
func (g *group) membership() membership { return g.guarded.membership.load() }

// IsVoter reports whether this node is a voter in the newest configuration that it knows as committed.
// Ready cannot include that, because the leader promotes a new member only once it is ready.
func (n *Node) IsVoter() bool { return slices.Contains(n.group.membership().Voters, n.group.id) }

// servers returns Raft's latest configuration, which Raft uses for quorums even before it is committed.
func (g *group) servers() []raft.Server {
	return g.raft.Load().GetConfiguration().Configuration().Servers
}
