package cluster

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
)

// simLeaderFaults returns scripted faults, whose steps independent faults would almost never take in the right order.
// They send requests at the critical moment. They need a healthy cluster to start, so plans pick them more often.
func simLeaderFaults() []simFault {
	return []simFault{{"relay", injectRelay}, {"stale leader", injectStaleLeader}}
}

// simAwait reports whether the condition holds became true within limit.
func simAwait(ctx context.Context, limit time.Duration, holds func() bool) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for !holds() {
		if !ctxtime.Sleep(ctx, 10*time.Millisecond) {
			return false
		}
	}
	return true
}

// cut cuts the link from the first to the second member of each pair, until repair is called.
func (w *simWorld) cut(pairs ...[2]*simMember) (repair func()) {
	change := func(f func(*simLink)) {
		w.locked(func() {
			for _, ends := range pairs {
				f(w.net.link(ends[0], ends[1]))
			}
			w.net.changed()
		})
	}
	change(cutLink)
	return func() { change(repairLink) }
}

// cutFollowerOff cuts the link between the leader and a follower in one or both directions. It returns both processes
// once the follower relays its requests through another member, or nil if that does not happen.
func (w *simWorld) cutFollowerOff(ctx context.Context, r *rand.Rand) (follower, leader *simProcess, repair func()) {
	leader = w.leader()
	followers := slices.DeleteFunc(w.running(), func(p *simProcess) bool { return p == leader })
	if leader == nil || len(followers) < 2 {
		return nil, nil, func() {}
	}
	follower = oneOf(r, followers...)
	in, out := [2]*simMember{leader.simMember, follower.simMember}, [2]*simMember{follower.simMember, leader.simMember}
	w.tracef("%s: is cut off from the leader %s", follower.name, leader.name)
	repair = w.cut(oneOf(r, [][2]*simMember{in}, [][2]*simMember{out}, [][2]*simMember{in, out})...)
	if !simAwait(ctx, 2*deafAfter, func() bool { return follower.node.gateway.tenure.Load().via.Name != "" }) {
		return nil, nil, repair
	}
	return follower, leader, repair
}

// injectRelay makes a follower relay its requests, and then breaks the relay while requests are in flight.
func injectRelay(ctx context.Context, r *rand.Rand, m *simMember) {
	w := m.w
	simAwait(ctx, 3*time.Second, func() bool { return w.leader() != nil })
	follower, leader, repair := w.cutFollowerOff(ctx, r)
	defer repair()
	if follower == nil {
		return
	}
	w.reach("requests relayed")
	probes, roundTrip := w.clients.probes, 4*w.plan.latency+w.plan.syncLatency
	probes.burst(ctx, follower.node, between(r, 0, 500*time.Millisecond), 50*time.Millisecond, probes.roles()...)
	probes.burst(ctx, follower.node, roundTrip, roundTrip/8, probes.send, probes.send, probes.change, probes.poll, probes.read)
	victim, via := leader.simMember, follower.node.gateway.tenure.Load().via.Name
	for _, p := range w.running() {
		if p.name == via && r.IntN(3) == 0 {
			victim = p.simMember
		}
	}
	if ctx.Err() == nil {
		oneOf(r, injectKill, injectKill, injectKill, injectIsolation, injectShutdown, injectLoss, injectTransfer)(ctx, r, victim)
	}
}

// injectKill crashes a member and resets its connections, so that the other members notice at once.
func injectKill(_ context.Context, r *rand.Rand, m *simMember) {
	m.w.locked(func() { m.stop(simOutage(r), false) })
}

// injectStaleLeader keeps a leader from learning that it was deposed: the leader is in a minority, with any standbys,
// and Raft's main goroutine, which would step down, is stuck in a write. Clients read from that minority while the next
// leader acknowledges writes.
func injectStaleLeader(ctx context.Context, r *rand.Rand, m *simMember) {
	w, probes := m.w, m.w.clients.probes
	simAwait(ctx, 3*time.Second, func() bool { return w.leader() != nil })
	leader := w.leader()
	var others, standbys []*simProcess
	running := slices.DeleteFunc(w.running(), func(p *simProcess) bool { return p == leader })
	w.locked(func() {
		for _, p := range running {
			if p.standby {
				standbys = append(standbys, p)
			} else {
				others = append(others, p)
			}
		}
	})
	if leader == nil || len(others) < 2 {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	w.locked(func() { leader.writesResume, leader.stalled = ctx.Done(), true })
	probes.start(leader.node, probes.change)
	// The write must begin before the cut, because group commit holds it back until the previous entry is committed.
	if !simAwait(ctx, time.Second, func() bool { return leader.stuckWrites.Load() > 0 }) {
		return
	}

	r.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	minority, majority := slices.Concat([]*simProcess{leader}, standbys, others[:len(others)/2-1]), others[len(others)/2-1:]
	var pairs [][2]*simMember
	for _, a := range minority {
		for _, b := range majority {
			pairs = append(pairs, [2]*simMember{a.simMember, b.simMember}, [2]*simMember{b.simMember, a.simMember})
		}
	}
	repair := w.cut(pairs...)
	var next *simProcess
	if !simAwait(ctx, 3*time.Second, func() bool { next = w.leader(); return next != nil && next != leader }) {
		repair()
		return
	}
	if leader.node.group.leading.Load() {
		w.reach("two nodes act as leaders")
	}
	polled := oneOf(r, minority...).node
	probes.start(next.node, func(c *simClient) { probes.sendThenPoll(c, polled) })
	for _, p := range minority {
		probes.burst(ctx, p.node, 2*leaseLength, 50*time.Millisecond, probes.read, probes.poll, probes.poll, probes.sync, probes.change)
	}
	repair() // responses from before the cut arrive now
	probes.burst(ctx, leader.node, leaseLength/2, 30*time.Millisecond, probes.roles()...)
}
