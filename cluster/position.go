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

// position describes a node's log and versions. Nodes exchange it in the connection handshake.
type position struct {
	RaftID  string          `json:"raft_id"`
	Term    uint64          `json:"term"`
	Last    uint64          `json:"last"` // index of the last log entry
	History raftfsm.History `json:"history"`
	Led     bool            `json:"led,omitempty"` // the node is part of a majority that has a leader
	// Noted is what the other side of the connection reported earlier, for each Raft ID that has had its name.
	Noted []store.Note `json:"noted,omitempty"`

	Membership membership `json:"membership,omitzero"`
	JoinedAt   uint64     `json:"joined_at,omitempty"` // index of the configuration that added the node; 0 for an initial member

	SupersededBy string `json:"superseded_by,omitempty"` // see store.Identity

	InForce  uint32 `json:"in_force"` // active state version
	Supports uint32 `json:"supports"` // newest state version that the node's binary supports
}

// below returns the note, if any, in which the same node reported a higher term or commit index than p now has. Notes
// hold commit indexes rather than last indexes, because an uncommitted tail may legitimately be truncated.
func (p position) below(notes []store.Note) (store.Note, bool) {
	for _, n := range notes {
		if n.RaftID == p.RaftID && (p.Term < n.Term || p.Last < n.Committed) {
			return n, true
		}
	}
	return store.Note{}, false
}

// staleDirAdvice returns operator advice for a node that is running on a stale data directory.
func staleDirAdvice(t peer.Target) string {
	return "stop the node and put its latest data directory back, or " + replaceAdvice(t) + "; until then the other members need a quorum without it"
}

var (
	errOtherHistory = errors.New("its committed log differs from the committed log of this node: a member was started on a stale copy of its data directory")
	errNotUpgraded  = errors.New("the data directory of this node still has format 1")
)

// gate implements peer.Gate. Raft assumes that no member loses persisted state, so the gate rejects connections with
// members that have, and with members whose versions are incompatible.
type gate struct {
	group func() *group
	// hangUp closes the connections with all members.
	hangUp func()
	// superseded is Node.noticeSuperseded.
	superseded func(from, successor string)
	forks      sync.Map // Raft IDs of members whose conflicting history has been logged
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
		Membership: g.membership(), JoinedAt: g.stores.Identity().JoinedAt, SupersededBy: g.stores.Identity().SupersededBy,
		InForce: g.machine.Version(), Supports: raftfsm.StateVersion,
	}
}

// Admit implements peer.Gate.
func (t *gate) Admit(m peer.Meeting) error {
	var said, theirs position
	if err := cmp.Or(json.Unmarshal([]byte(m.Mine), &said), json.Unmarshal([]byte(m.Theirs), &theirs)); err != nil {
		return fmt.Errorf("its handshake is malformed: %w", err)
	}
	if theirs.SupersededBy != "" {
		t.superseded(m.With, theirs.SupersededBy)
	}
	g, mine := t.group(), t.position(m.With)
	if err := g.checkSeats(m, theirs); err != nil {
		return err
	}
	if mine.History.Contradicts(theirs.History) || g.tailContradicts(theirs.History) {
		// A stale copy from before the cluster grew also has a leader, but that leader is its only voter.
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

// checkSeats rejects removed nodes. The dialing side also rejects a node that has a member's name but another Raft ID,
// because Raft would count its responses as that member's. The accepting side does not: it may be behind, and about to
// learn of the replacement from that very node.
func (g *group) checkSeats(m peer.Meeting, theirs position) error {
	g.noticeRemoval(theirs.Membership)
	s, _ := g.members.roster().named(m.With)
	switch {
	case g.isRemoved():
		return g.whyRemoved()
	case g.membership().hasRemoved(raft.ServerID(theirs.RaftID), theirs.JoinedAt):
		return errOtherRemoved
	case m.Dialed && !s.is(theirs.RaftID):
		return errOtherDir
	}
	return nil
}

// checkCopies returns an error if either side is behind what it reported earlier, which indicates a stale data
// directory. That is proof only if the note is older than the position, so noted must be the notes from this node's
// handshake, and mine must be its current position.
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
	// Do not exclude a node that has already participated in Raft: writes acknowledged since then may depend on it.
	if g.raft.Load().CommitIndex() == 0 && g.outdated() == nil {
		g.stores.Committed.Hear(note)
		g.log.Error("this node is excluded from the cluster", "reason", err, "term", mine.Term, "last", mine.Last, "witness", theirs.RaftID)
		t.hangUp()
	}
	return err
}

// outdated returns an error if this node has learned, before or since its last restart, that its data directory is
// stale. The evidence is a persisted note about itself that it is still behind.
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
