package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// simLivenessLimit is how long a cluster may take to recover. It covers a stalled write or connection (4.5 s),
	// Raft's backoff for a member that was down (10 s), and the backoff for a repeated snapshot (16 s).
	simLivenessLimit = 40 * time.Second

	// simTrafficLimit is how many bytes raft may send until a majority commits, in addition to
	// simTrafficCopies times the size of a data directory. It is usually under 1 MiB, but raft sends a
	// whole batch again for each conflicting entry of a follower. Client requests do not count.
	simTrafficLimit  = 16 << 20
	simTrafficCopies = 10
)

// checkMajorityCommits stops all members but a random majority, which must commit again.
func (w *simWorld) checkMajorityCommits(r *rand.Rand) {
	for _, p := range w.running() {
		p.recordDigest()
	}
	began := w.now()
	var up []*simMember
	var before, traffic, budget int64
	var interval int
	w.locked(func() {
		w.majorityOnly, before = true, w.net.raftBytes
		interval = len(w.intervals)
		w.intervals = append(w.intervals, simInterval{fault: "majority only", from: began})
		up = w.keepOnlyMajority(r, r.IntN(3) > 0)
		for _, m := range up {
			budget = max(budget, simTrafficLimit+simTrafficCopies*m.disk.size())
		}
	})
	w.await("a commit by a majority", simLivenessLimit, func() error {
		// A membership change in progress may still add a configuration, which needs its own majority.
		w.locked(func() { up = w.extendToMajority(up, w.activeMembers()) })
		var err error
		for _, m := range up {
			if err = m.commit(); err == nil {
				break
			}
		}
		if w.locked(func() { traffic = w.net.raftBytes - before }); traffic > budget {
			w.failf("liveness: raft sent %d bytes before a majority committed, want at most %d", traffic, budget)
		}
		return err
	})
	if before == 0 {
		w.failf("no Raft traffic was counted: isRaftHello is out of date")
	}
	w.locked(func() {
		w.majorityOnly, w.intervals[interval].to = false, w.now()
		for _, m := range w.members {
			m.downUntil = w.now() + oneOf(r, 0, simOutage(r))
		}
	})
	w.reach("majority committed")
	w.measure("milliseconds until a majority commits", (w.now() - began).Milliseconds())
	w.measure("bytes of Raft traffic until a majority commits", traffic)
}

// keepOnlyMajority starts a random majority and stops the other members until the next liveness check has passed.
// preferUp favors running members, because a restart can hide a stuck node. The caller must hold w.mu.
func (w *simWorld) keepOnlyMajority(r *rand.Rand, preferUp bool) []*simMember {
	members := w.activeMembers()
	r.Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
	candidates := slices.DeleteFunc(slices.Clone(members), func(m *simMember) bool { return preferUp && m.process == nil })
	up := w.extendToMajority(nil, append(candidates, members...))
	for _, m := range members {
		if !slices.Contains(up, m) {
			m.stop(time.Hour, false)
		}
	}
	return up
}

// extendToMajority starts candidates until up is a majority of each configuration that a leader may use: the committed
// one and all later ones. The caller must hold w.mu.
func (w *simWorld) extendToMajority(up, candidates []*simMember) []*simMember {
	w.raft.observe()
	committed := w.raft.lastCommitted().config
	for _, config := range slices.Backward(w.raft.configs) {
		if config != committed && (config.Index < committed.Index || !w.raft.isStored(config)) {
			continue
		}
		for _, m := range candidates {
			isUp := func(id raft.ServerID) bool { return slices.Contains(up, w.memberOf(id)) }
			if !config.hasMajority(isUp) && slices.Contains(config.voters(), m.disk.id()) && !slices.Contains(up, m) {
				w.tracef("%s: is in the majority", m.name)
				up, m.downUntil = append(up, m), 0
			}
		}
	}
	return up
}

// commit commits an entry through the member, and waits until the member has applied it.
func (m *simMember) commit() error {
	p := m.started()
	if p == nil {
		return fmt.Errorf("%s is down", m.name)
	}
	ctx, cancel := context.WithTimeout(p.ctx, time.Second)
	defer cancel()
	if err := p.node.CatchUp(ctx); err != nil {
		return fmt.Errorf("%s: %w", m.name, err)
	}
	return nil
}

// recordDigest records the digest of the node's state for checkDigests, and returns the state's log index.
func (p *simProcess) recordDigest() uint64 {
	d, r := p.node.FullDigest(), p.w.raft
	p.w.locked(func() {
		// checkDigests does not return to an entry that it has passed, so the members are also compared with each other.
		if earlier := r.digests[d.Index]; len(earlier) > 0 && earlier[0].sum != d.Sum {
			r.failf("the states of %s and %s differ at entry %d", earlier[0].member, p.name, d.Index)
		}
		r.digests[d.Index] = append(r.digests[d.Index], simDigest{p.name, d.Sum})
	})
	return d.Index
}

// checkAllConverge starts all members. They must complete pending membership changes, become ready, and reach the same
// state.
func (w *simWorld) checkAllConverge() {
	w.tracef("all members start")
	w.await("the convergence of all members", 3*simLivenessLimit, func() (err error) {
		var members []*simMember
		w.locked(func() {
			members = w.activeMembers()
			for _, m := range members {
				m.downUntil = 0
			}
			if w.changing || slices.ContainsFunc(members, func(m *simMember) bool { return m.removed }) {
				err = errors.New("a member change is in progress")
			}
		})
		if err != nil {
			return err
		}
		return w.compareReplicas(members)
	})
	w.locked(w.raft.checkDigests)
}

func (w *simWorld) compareReplicas(members []*simMember) error {
	applied := map[uint64]bool{}
	for _, m := range members {
		p := m.started()
		if p == nil {
			return fmt.Errorf("%s is down", m.name)
		}
		if ready, reasons := p.node.Ready(); !ready {
			return fmt.Errorf("%s is not ready: %q", m.name, reasons)
		}
		applied[p.recordDigest()] = true
	}
	if len(applied) > 1 {
		return fmt.Errorf("the members have applied different entries: %v", applied)
	}
	return nil
}
