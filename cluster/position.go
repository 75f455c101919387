package cluster

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
)

// position is what a node says of its data in the hello of a connection.
type position struct {
	RaftID  string          `json:"raft_id"`
	Term    uint64          `json:"term"`
	Last    uint64          `json:"last"` // index
	History raftfsm.History `json:"history"`
	Led     bool            `json:"led,omitempty"` // it is part of a majority that has a leader
	// Noted is what the other side has reported earlier, under each raft id of its name.
	Noted []store.Note `json:"noted,omitempty"`

	Membership membership `json:"membership,omitzero"`
	JoinedAt   uint64     `json:"joined_at,omitempty"` // as in store.Identity

	InForce  uint32 `json:"in_force"` // state version
	Supports uint32 `json:"supports"` // the newest one that its program knows
}

// below returns the note that the position falls short of. Last indexes are not compared with
// each other: a tail that was not committed is cut lawfully.
func (p position) below(notes []store.Note) (store.Note, bool) {
	for _, n := range notes {
		if n.RaftID == p.RaftID && (p.Term < n.Term || p.Last < n.Committed) {
			return n, true
		}
	}
	return store.Note{}, false
}

// staleDirAdvice is what the operator of a node on an older copy must know.
func staleDirAdvice(t peer.Target) string {
	return "stop the node and put its latest data directory back, or " + replaceAdvice(t) + "; until then the other members need a quorum without it"
}

var (
	errOtherHistory = errors.New("its committed log differs from the committed log of this node: a member was started on a stale copy of its data directory")
	errNotUpgraded  = errors.New("the data directory of this node still has format 1")
)

// gate is the peer.Gate of a member. It keeps raft, which trusts that nobody forgets, away from
// members that have, and from those that would not understand each other.
type gate struct {
	group func() *group
	// hangUp closes the connections with all members.
	hangUp func()
	forks  sync.Map // raft ids of members of another history that were logged
}

// Position implements peer.Gate.
func (t *gate) Position(to string) string { return string(plainJSON(t.position(to))) }

func (t *gate) position(to string) position {
	g := t.group()
	r := g.raft.Load()
	_, leader := r.LeaderWithID()
	return position{
		RaftID: string(g.id), Term: r.CurrentTerm(), Last: r.LastIndex(), History: g.history(),
		Led: leader != "" && (leader != g.id || g.lease.holds()),
		Noted: slices.DeleteFunc(g.stores.Committed.Notes(), func(n store.Note) bool {
			return nameOf(raft.ServerID(n.RaftID)) != to
		}),
		Membership: g.membership(), JoinedAt: g.stores.Identity().JoinedAt,
		InForce: g.machine.Version(), Supports: raftfsm.StateVersion,
	}
}

// Admit implements peer.Gate.
func (t *gate) Admit(m peer.Meeting) error {
	var said, theirs position
	if err := cmp.Or(json.Unmarshal([]byte(m.Mine), &said), json.Unmarshal([]byte(m.Theirs), &theirs)); err != nil {
		return fmt.Errorf("its handshake is malformed: %w", err)
	}
	g, mine := t.group(), t.position(m.With)
	if err := g.checkSeats(m, theirs); err != nil {
		return err
	}
	if mine.History.Contradicts(theirs.History) || g.tailContradicts(theirs.History) {
		// A copy from before the cluster grew leads too, but only itself.
		if theirs.Led && (!mine.Led || g.members.isOnlyVoter() && len(theirs.Membership.Voters) > 1) {
			g.abandoned(m.With)
		} else if _, logged := t.forks.LoadOrStore(theirs.RaftID, true); !logged {
			g.log.Error("acknowledged messages may be missing", "member", m.With, "reason", errOtherHistory)
		}
		return errOtherHistory
	}
	if err := cmp.Or(t.checkCopies(mine, theirs, said.Noted), checkVersions(mine, theirs)); err != nil || !m.Raft {
		return err
	}
	if err := g.outdated(); err != nil {
		return err
	}
	if !g.stores.Upgraded() {
		return errNotUpgraded
	}
	return nil
}

// checkSeats refuses nodes that were removed. The side that dials also refuses another node of a
// member's name, whose answers raft would count as that member's. The side that accepts does not:
// it may be behind, and about to learn of the change from that very node.
func (g *group) checkSeats(m peer.Meeting, theirs position) error {
	g.noticeRemoval(theirs.Membership)
	s, _ := g.members.roster().named(m.With)
	switch {
	case g.isRemoved():
		return errRemoved
	case g.membership().hasRemoved(raft.ServerID(theirs.RaftID), theirs.JoinedAt):
		return errOtherRemoved
	case m.Dialed && !s.is(theirs.RaftID):
		return errOtherDir
	}
	return nil
}

// checkCopies finds the side that is below what it has reported. That is proof only if the note is
// older than the position: so noted is what this node said in its hello, and mine is as of now.
func (t *gate) checkCopies(mine, theirs position, noted []store.Note) error {
	if note, below := theirs.below(noted); below {
		return t.group().staleDir("it", note)
	}
	note, below := mine.below(theirs.Noted)
	if !below {
		return nil
	}
	g := t.group()
	err := g.staleDir("this node", note)
	// A node that has taken part already is needed for what was acknowledged since.
	if g.raft.Load().CommitIndex() == 0 && g.outdated() == nil {
		g.stores.Committed.Hear(note)
		g.log.Error("this node is excluded from the cluster", "reason", err, "term", mine.Term, "last", mine.Last, "witness", theirs.RaftID)
		t.hangUp()
	}
	return err
}

// outdated says so if this node has learned, in this life or an earlier one, that it runs on an
// older copy: it has kept the note about itself that it fell short of.
func (g *group) outdated() error {
	r := g.raft.Load()
	own := position{RaftID: string(g.id), Term: r.CurrentTerm(), Last: r.LastIndex()}
	if note, below := own.below(g.stores.Committed.Notes()); below {
		return g.staleDir("this node", note)
	}
	return nil
}

func (g *group) staleDir(who string, n store.Note) error {
	name := nameOf(raft.ServerID(n.RaftID))
	s, _ := g.members.roster().named(name)
	return fmt.Errorf("%s is running on a stale copy of its data directory (%s had already reported term %d and commit index %d): %s",
		who, name, n.Term, n.Committed, staleDirAdvice(peer.Target{Name: name, Address: s.Address}))
}

func checkVersions(mine, theirs position) error {
	const text = "the cluster is at state version %d, but %s supports only versions up to %d: start it with a newer release"
	switch {
	case theirs.Supports < mine.InForce:
		return fmt.Errorf(text, mine.InForce, "that member", theirs.Supports)
	case mine.Supports < theirs.InForce:
		return fmt.Errorf(text, theirs.InForce, "this node", mine.Supports)
	}
	return nil
}
