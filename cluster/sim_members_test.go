package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
)

// activeMembers returns the members that have not been retired. The caller must hold w.mu.
func (w *simWorld) activeMembers() []*simMember {
	return slices.DeleteFunc(slices.Clone(w.members), func(m *simMember) bool { return m.retired })
}

// memberOf returns the member whose disk has the given Raft ID, or nil. The caller must hold w.mu.
func (w *simWorld) memberOf(id raft.ServerID) *simMember {
	for _, m := range w.members {
		if m.disk.id() == id {
			return m
		}
	}
	return nil
}

// memberNamed returns the member with the given name, or nil. The caller must hold w.mu.
func (w *simWorld) memberNamed(name string) *simMember {
	for _, m := range w.members {
		if m.name == name {
			return m
		}
	}
	return nil
}

// voters returns the members that vote once the operator's changes are complete. The caller must hold w.mu.
func (w *simWorld) voters() []*simMember {
	return slices.DeleteFunc(w.activeMembers(), func(m *simMember) bool { return m.removed || m.standby })
}

func simTargets(members []*simMember) (targets []peer.Target) {
	for _, m := range members {
		targets = append(targets, m.target())
	}
	return targets
}

// target returns the member's own entry in its --cluster list. Callers other than the membership change goroutine must
// hold simWorld.mu.
func (m *simMember) target() peer.Target {
	return m.peers[slices.IndexFunc(m.peers, func(t peer.Target) bool { return t.Name == m.name })]
}

func injectMemberChange(_ context.Context, r *rand.Rand, m *simMember) {
	m.w.operate(r, m.w.changeMembers)
}

// operate starts a simulated operator, unless one is running. The operator makes a few membership changes in sequence,
// which may extend into later fault periods.
func (w *simWorld) operate(r *rand.Rand, change func(*rand.Rand)) {
	busy := false
	w.locked(func() { busy, w.changing = w.changing, true })
	if busy {
		return
	}
	go func() {
		defer w.locked(func() { w.changing = false })
		for range 1 + r.IntN(3) {
			for w.isMajorityOnly() { // wait for the liveness check, because a change may stop a member
				time.Sleep(100 * time.Millisecond)
			}
			change(r)
		}
	}()
}

func (w *simWorld) isMajorityOnly() (is bool) {
	w.locked(func() { is = w.majorityOnly })
	return is
}

// changeMembers makes one random membership change that leaves two to five voters.
func (w *simWorld) changeMembers(r *rand.Rand) {
	var voters []*simMember
	var name string
	w.locked(func() {
		voters = w.voters()
		name = fmt.Sprint("n", len(w.members)+1)
	})
	m, peers := oneOf(r, voters...), simTargets(voters)
	switch n := len(voters); {
	case r.IntN(5) == 0:
		peers[slices.Index(voters, m)].Address = fmt.Sprint(m.name, ":", 2+r.IntN(60000))
		w.locked(func() {
			m.stop(0, false)
			m.peers = peers
		})
		w.completeChange(r, MoveMember, m)
	case n >= 3 && r.IntN(4) == 0:
		w.replaceMember(r, m, peers)
	case n == 2 || n == 3 && r.IntN(4) > 0 || n == 4 && r.IntN(4) == 0:
		w.completeChange(r, AddMember, w.addMember(&simMember{name: name, peers: append(peers, simTarget(name))}))
	default:
		w.removeMember(r, m)
	}
}

// replaceMember restarts a member with an empty disk and the given --cluster list, and replaces it.
func (w *simWorld) replaceMember(r *rand.Rand, m *simMember, peers []peer.Target) {
	w.locked(func() {
		m.stop(0, true)
		m.disk, m.peers = w.raft.newDisk(m.name), peers
	})
	w.completeChange(r, ReplaceMember, m)
}

// removeMember removes a member, and retires its host a while later.
func (w *simWorld) removeMember(r *rand.Rand, m *simMember) {
	w.completeChange(r, RemoveMember, m)
	w.locked(func() { m.removed = true })
	time.AfterFunc(simOutage(r), func() {
		w.locked(func() {
			m.retired = true
			m.stop(0, false)
		})
	})
}

// completeChange retries a membership change through random nodes until it is done. It pauses during the liveness check
// of a majority, except for a move, because that majority may need the new address.
func (w *simWorld) completeChange(r *rand.Rand, action MemberAction, m *simMember) {
	change := MemberChange{Action: action, Name: m.name, Address: m.target().Address, Standby: m.standby && action == AddMember}
	w.tracef("%s: member %s begins", m.name, action)
	for ; ; time.Sleep(100 * time.Millisecond) {
		p := w.pick(r)
		if p == nil || w.isMajorityOnly() && action != MoveMember {
			continue
		}
		var progress MemberProgress
		var err error
		if !p.call(func() {
			ctx, cancel := context.WithTimeout(p.ctx, 2*time.Second)
			defer cancel()
			progress, err = p.node.ChangeMembers(ctx, change)
		}) {
			continue
		}
		if err == nil && progress.Stage == StageDone {
			w.locked(func() { m.removedItself = action == RemoveMember && p.simMember == m })
			break
		}
		if *simDebug {
			w.tracef("%s: member %s through %s: %+v, %v", m.name, action, p.name, progress, err)
		}
	}
	w.tracef("%s: member %s is done", m.name, action)
	if w.reach(fmt.Sprint("member ", action)); m.standby {
		w.reach(fmt.Sprint("member ", action, " of a standby"))
	}
	w.locked(func() {
		if slices.ContainsFunc(w.activeMembers(), func(other *simMember) bool { return other != m && other.process == nil }) {
			w.reach("member change with another node down")
		}
	})
}
