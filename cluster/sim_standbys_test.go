package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/pure/standby"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/sqs"
)

// addStandbys gives half of the plans whose state version allows it a second site, and the faults that concern it.
func (p *simPlan) addStandbys(r *rand.Rand) {
	if p.version < standby.Version || r.IntN(2) == 0 {
		return
	}
	p.standbys = oneOf(r, 1, 2, 2)
	p.distance = oneOf(r, 10*time.Millisecond, 40*time.Millisecond, 90*time.Millisecond)
	// The simulated log keeps nothing for a member that receives a snapshot, so a distant one would need one after another.
	p.retainedEntries = max(p.retainedEntries, 3*int(p.distance.Milliseconds()))
	p.requestTimeout = max(p.requestTimeout, 12*p.distance) // after a promotion, a relayed request can take three round trips
	weight := 1 + len(p.faults)/12
	for _, f := range []simFault{{"site cut", injectSiteCut}, {"site cut with a voter", injectSiteCutWithVoter}, {"standby change", injectStandbyChange}} {
		p.faults = append(p.faults, slices.Repeat([]simFault{f}, weight*oneOf(r, 1, 2))...)
	}
}

// standbys returns the members that are standbys, or are being added as such. The caller must hold w.mu.
func (w *simWorld) standbys() []*simMember {
	return slices.DeleteFunc(w.activeMembers(), func(m *simMember) bool { return !m.standby || m.removed })
}

// roundTrips returns the most that the distance between the sites adds to a round trip from n to the leader, and from
// the leader to a majority. A distant standby adds nothing to the requests of other members, unless it relays them.
func (w *simWorld) roundTrips(n *Node, relayed bool) (toLeader, toMajority time.Duration) {
	roundTrip := 2 * w.plan.distance
	w.locked(func() {
		if slices.ContainsFunc(w.voters(), func(m *simMember) bool { return m.distant }) {
			toLeader, toMajority = roundTrip, roundTrip
		}
		switch {
		case relayed: // the relay may be at the other site than both
			toLeader = 2 * roundTrip
		case w.memberNamed(n.config.NodeName).distant:
			toLeader = roundTrip
		}
	})
	return toLeader, toMajority
}

// startStandbys adds the first standby before the faults begin, so that they always hit one, and the second during them.
func (w *simWorld) startStandbys() {
	r := w.random("first standbys")
	if w.plan.standbys > 0 {
		go w.watchStandbyLag()
		hung := time.AfterFunc(simLivenessLimit, func() { w.failf("liveness: adding a standby took more than %v", simLivenessLimit) })
		w.addStandby(r)
		hung.Stop()
	}
	if w.plan.standbys > 1 {
		w.operate(r, w.addStandby)
	}
}

// addStandby adds a standby, unless the plan's number is reached. Its name sorts before the voters', so that code which
// takes the first suitable member meets it.
func (w *simWorld) addStandby(r *rand.Rand) {
	m, full := &simMember{standby: true, distant: true}, false
	w.locked(func() {
		m.name, full = fmt.Sprint("dr", len(w.members)+1), len(w.standbys()) >= w.plan.standbys
		m.peers = append(simTargets(w.voters()), simTarget(m.name))
	})
	if !full {
		w.completeChange(r, AddMember, w.addMember(m))
	}
}

func injectStandbyChange(_ context.Context, r *rand.Rand, m *simMember) {
	m.w.operate(r, m.w.changeStandby)
}

// changeStandby replaces, promotes or removes a standby, and adds another if that leaves too few.
func (w *simWorld) changeStandby(r *rand.Rand) {
	var m *simMember
	var voters []peer.Target
	w.locked(func() { m, voters = oneOf(r, w.standbys()...), simTargets(w.voters()) })
	switch action := oneOf(r, ReplaceMember, PromoteMember, RemoveMember); {
	case action == ReplaceMember:
		w.replaceMember(r, m, append(voters, m.target()))
	case action == PromoteMember && len(voters) < 5:
		w.locked(func() { m.standby = false })
		w.completeChange(r, PromoteMember, m)
	default:
		w.removeMember(r, m)
	}
	w.addStandby(r)
}

// injectSiteCut cuts the standbys off from the voters.
func injectSiteCut(ctx context.Context, r *rand.Rand, m *simMember) { m.w.cutSite(ctx, r, nil) }

// injectSiteCutWithVoter leaves one voter with the standbys. That is the leader if there is one, because only a leader
// could mistake them for its quorum.
func injectSiteCutWithVoter(ctx context.Context, r *rand.Rand, m *simMember) {
	var leader *simProcess
	if simAwait(ctx, time.Second, func() bool { leader = m.w.leader(); return leader != nil }) {
		m = leader.simMember
	}
	m.w.cutSite(ctx, r, m)
}

// simSiteCut is a partition whose smaller side has the standbys and at most one voter.
type simSiteCut struct {
	w        *simWorld
	side     []*simMember
	members  int // len(w.members) at the time of the cut
	repaired atomic.Bool
}

// cutSite cuts the standbys and voter, which may be nil, off from the other members for a while. Nothing on that side
// may serve a read, or hold the leader lease for longer than its length.
func (w *simWorld) cutSite(ctx context.Context, r *rand.Rand, voter *simMember) {
	cut := &simSiteCut{w: w}
	var pairs [][2]*simMember
	w.locked(func() {
		cut.members = len(w.members)
		cut.side = slices.DeleteFunc(w.activeMembers(), func(m *simMember) bool { return !m.standby && m != voter })
		for _, a := range cut.side {
			for _, b := range w.activeMembers() {
				if !slices.Contains(cut.side, b) {
					pairs = append(pairs, [2]*simMember{a, b}, [2]*simMember{b, a})
				}
			}
		}
	})
	defer w.cut(pairs...)()
	defer cut.repaired.Store(true)
	ctx, cancel := context.WithTimeout(ctx, 2*leaseLength+simOutage(r))
	defer cancel()
	var probes sync.WaitGroup
	for _, p := range w.running() {
		if !slices.Contains(cut.side, p.simMember) {
			continue
		}
		if p.node.group.leading.Load() && cut.lacksQuorum(p) {
			w.reach("leader cut off with the standbys")
		}
		probes.Go(func() { w.clients.probes.burst(ctx, p.node, raftTimeout, raftTimeout/4, cut.reader(p)) })
		probes.Go(func() { cut.checkLease(ctx, p) })
	}
	probes.Wait()
	<-ctx.Done()
}

// lacksQuorum reports whether p is running and has been unable to reach a majority of any configuration since the cut.
// A host that was added later is connected to both sides.
func (c *simSiteCut) lacksQuorum(p *simProcess) (lacks bool) {
	w := c.w
	isInside := func(id raft.ServerID) bool { return slices.Contains(c.side, w.memberNamed(nameOf(id))) }
	w.locked(func() {
		lacks = !c.repaired.Load() && !p.crashed() && len(w.members) == c.members &&
			!slices.ContainsFunc(w.raft.configs, func(config *simEntry) bool { return config.hasMajority(isInside) })
	})
	return lacks
}

// reader returns a client that makes a linearizable read through p, which must fail while the cut lasts.
func (c *simSiteCut) reader(p *simProcess) simRole {
	return func(client *simClient) {
		client.timeout = 2 * raftTimeout
		client.do(func(ctx context.Context, n *Node, entries []history.Operation) error {
			err := simCommand(sqs.ListQueues{Account: simAccount, Limit: 1})(ctx, n, entries)
			if n == p.node && c.lacksQuorum(p) {
				if err == nil {
					c.w.failf("standby-read: %s serves a linearizable read without a majority of the voters", p.name)
				}
				c.w.reach("read not served on the side of the standbys")
			}
			return err
		})
	}
}

// checkLease checks that the standbys do not renew a leader lease. They follow a leader for up to two Raft timeouts after
// it has stepped down.
func (c *simSiteCut) checkLease(ctx context.Context, p *simProcess) {
	for range 3 {
		if ctxtime.Sleep(ctx, leaseLength) && p.node.group.lease.holds() && c.lacksQuorum(p) {
			c.w.failf("standby-lease: %s holds the leader lease without a majority of the voters", p.name)
		}
	}
}

// checkPromotions checks that a new configuration makes no standby a voter. Since commit and checkLeader count only
// voters, no standby then counts toward a commit or an election.
func (r *simRaft) checkPromotions(p *simProcess, config *simEntry) {
	for _, id := range config.voters() {
		if m := r.w.memberNamed(nameOf(id)); m != nil && m.standby {
			r.failf("standby-promoted: %s makes %s a voter at entry %d, which nobody requested", p.name, m.name, config.Index)
		}
	}
}

// checkFollows checks that a standby is neither a candidate nor the leader.
func (r *simRaft) checkFollows(p *simProcess) {
	if !p.standby || p.node == nil {
		return
	}
	if state := p.node.group.raft.Load().State(); state == raft.Candidate || state == raft.Leader {
		r.failf("standby-election: %s is in the state %v", p.name, state)
	}
}

// checkStandbys checks that the cluster has the standbys that the operator asked for. All members must have converged.
//
// A standby that removed itself may stay listed, because it cannot retry the command that takes its name off the list.
// That is harmless: isStandby holds only for members, and adding a member sets the role of its name.
func (w *simWorld) checkStandbys() {
	var want, leftovers []string
	w.locked(func() {
		for _, m := range w.standbys() {
			want = append(want, m.name)
		}
		for _, m := range w.members {
			if m.standby && m.removedItself {
				leftovers = append(leftovers, m.name)
			}
		}
	})
	slices.Sort(want)
	for _, p := range w.running() {
		got, is := p.node.members.roster().where(p.node.group.isStandby).names(), p.node.IsStandby()
		if slices.Sort(got); !slices.Equal(got, want) || is != slices.Contains(want, p.name) {
			w.failf("standby-list: %s has the standbys %q, want %q; it is a standby: %t", p.name, got, want, is)
		}
		for _, name := range p.node.Settings().Standbys.All() {
			if slices.Contains(leftovers, name) {
				w.reach("standby still listed after it removed itself")
			} else if !slices.Contains(want, name) {
				w.failf("standby-list: %s lists %s, which is not a standby and did not remove itself", p.name, name)
			}
		}
		if is {
			w.reach("standby converged")
		}
	}
}
