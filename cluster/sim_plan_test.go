package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
)

// simDuration is the virtual time after which no further round of faults begins.
const simDuration = 65 * time.Second

// servicesVersion is the state version that added alarms, buses and schedules.
const servicesVersion = 5

// simPlan holds the parameters that a seed chooses for a whole run. Each plan omits some faults, so that the others are
// explored more deeply (swarm testing).
type simPlan struct {
	size            int
	version         uint32 // initial state version
	snapshotEntries uint64
	retainedEntries int // number of log entries kept before a snapshot's index
	requestTimeout  time.Duration
	latency         time.Duration
	syncLatency     time.Duration

	standbys int           // number of standbys that the operator maintains at a second site
	distance time.Duration // latency added in each direction between the sites

	faults   []simFault         // enabled faults, each repeated according to its weight
	gap      time.Duration      // the mean time between faults that no event triggers
	triggers map[string]float64 // for each event, the probability that it triggers faults

	rarePathPauses float64 // the probability of a pause when a code path is first taken
}

// simEvents lists the Raft events that can trigger faults, so that faults concentrate on critical moments.
var simEvents = []string{
	"term raised by 1", "term raised by more than 1", "vote", "leader elected", "log truncated", "snapshot installed", "configuration created",
}

func newSimPlan(seed uint64) simPlan {
	r := simRandom(seed, "plan")
	plan := simPlan{
		size:            oneOf(r, 3, 3, 3, 5),
		version:         oneOf[uint32](r, membersVersion, servicesVersion-1, raftfsm.StateVersion-1, raftfsm.StateVersion, raftfsm.StateVersion),
		snapshotEntries: oneOf[uint64](r, 0, 5, 30, 100),
		retainedEntries: oneOf(r, 0, 0, 10, 100),
		latency:         oneOf(r, 200*time.Microsecond, 2*time.Millisecond, 10*time.Millisecond),
		syncLatency:     oneOf(r, 500*time.Microsecond, 5*time.Millisecond, 30*time.Millisecond),
		gap:             oneOf(r, 300*time.Millisecond, time.Second, 2*time.Second),
		triggers:        map[string]float64{},
		rarePathPauses:  oneOf(r, 0, 0, 0.2, 1),
	}
	for len(plan.faults) == 0 {
		for _, f := range simFaults {
			plan.faults = append(plan.faults, slices.Repeat([]simFault{f}, oneOf(r, 0, 0, 0, 1, 1, 4))...)
		}
	}
	for _, event := range simEvents {
		plan.triggers[event] = oneOf(r, 0, 0.2, 0.9)
	}
	for _, f := range simLeaderFaults() {
		plan.faults = append(plan.faults, slices.Repeat([]simFault{f}, oneOf(r, 0, 2, 4))...)
	}
	plan.requestTimeout = oneOf(r, 500*time.Millisecond, time.Second, 3*time.Second, 10*time.Second) // a short timeout can expire during an election
	plan.addStandbys(simRandom(seed, "standbys"))
	return plan
}

func (p simPlan) String() string {
	var faults []string
	for _, f := range p.faults {
		faults = append(faults, f.name)
	}
	when := fmt.Sprint("every ", p.gap)
	for _, event := range simEvents {
		if probability := p.triggers[event]; probability > 0 {
			when += fmt.Sprintf(", after %.0f%% of %q", 100*probability, event)
		}
	}
	nodes := fmt.Sprint(p.size, " nodes")
	if p.standbys > 0 {
		nodes += fmt.Sprintf(" and %d standbys at a distance of %v", p.standbys, p.distance)
	}
	return fmt.Sprintf("%s, state version %d, snapshots every %d entries, %d retained, request timeout %v, latency %v, sync %v, rare path pauses %v\nfaults: %s\nwhen: %s",
		nodes, p.version, p.snapshotEntries, p.retainedEntries, p.requestTimeout, p.latency, p.syncLatency, p.rarePathPauses, strings.Join(faults, ", "), when)
}

// simDelay returns a random duration on one of four time scales: a network message, the election timeout, an election,
// or the timeout of a Raft request.
func simDelay(r *rand.Rand) time.Duration {
	scale := oneOf(r, 20*time.Millisecond, raftTimeout, 3*raftTimeout, raftIOTimeout)
	return between(r, scale/2, scale*3/2)
}

// simOutage returns how long a node is down or a link is faulty.
func simOutage(r *rand.Rand) time.Duration {
	return oneOf(r, simDelay(r), simDelay(r), between(r, 0, 15*time.Second))
}

// simStorm is a period in which faults are injected. All of its faults end when the period does.
type simStorm struct {
	ctx    context.Context
	active int // number of faults in progress; guarded by simWorld.mu

	// triggers has a separate random generator for each event, so that a replay gets the same faults even if its events
	// come in a different order.
	triggers map[string]*rand.Rand
}

// simInterval records when one fault was active, in simWorld.now time. The field to is 0 until the fault ends.
type simInterval struct {
	fault, member string
	from, to      time.Duration
}

// injectFaults injects random faults for one period (a simStorm) of 2 to 15 seconds.
func (w *simWorld) injectFaults(r *rand.Rand) {
	ctx, cancel := context.WithTimeout(context.Background(), between(r, 2*time.Second, 15*time.Second))
	defer cancel()
	storm := &simStorm{ctx: ctx, triggers: map[string]*rand.Rand{}}
	for _, event := range simEvents {
		storm.triggers[event] = fork(r)
	}
	w.tracef("faults begin")
	w.locked(func() { w.storm = storm })
	for ctxtime.Sleep(ctx, time.Duration(r.ExpFloat64()*float64(w.plan.gap))) {
		w.locked(func() { w.strike(fork(r), nil, 0) })
	}
	w.locked(func() { w.storm = nil })
	w.await("the end of the faults", simLivenessLimit, func() (err error) {
		w.locked(func() {
			if storm.active > 0 {
				err = fmt.Errorf("%d are active", storm.active)
			}
		})
		return err
	})
	w.tracef("faults end")
}

// event counts and traces one of simEvents, and may trigger faults. The caller must hold w.mu.
func (w *simWorld) event(p *simProcess, name, details string, args ...any) {
	w.reach(name)
	w.tracef("%s: %s, %s", p.name, name, fmt.Sprintf(details, args...))
	if name == "log truncated" {
		w.clients.copyDisk(p.simMember, true)
	}
	if name == "leader elected" {
		w.clients.consumers.noteElection()
	}
	if w.storm == nil {
		return
	}
	if r := w.storm.triggers[name]; r.Float64() < w.plan.triggers[name] {
		for range 1 + r.IntN(2) {
			w.strike(fork(r), oneOf(r, p.simMember, p.simMember, nil), oneOf(r, 0, 0, between(r, 0, raftTimeout)))
		}
	}
}

// fork derives a new random generator from r, for use by another goroutine.
func fork(r *rand.Rand) *rand.Rand { return rand.New(rand.NewPCG(r.Uint64(), 0)) }

// strike starts a random fault after delay. If victim is nil, strike picks a member at random, with a bias toward the
// latest leader. The caller must hold w.mu.
func (w *simWorld) strike(r *rand.Rand, victim *simMember, delay time.Duration) {
	storm, fault := w.storm, oneOf(r, w.plan.faults...)
	if victim == nil {
		victim = oneOf(r, w.activeMembers()...)
		if leader := w.memberOf(w.raft.leaders[w.raft.latestTerm()].id()); leader != nil && r.IntN(4) == 0 {
			victim = leader
		}
	}
	storm.active++
	go func() {
		defer w.locked(func() { storm.active-- })
		if time.Sleep(delay); storm.ctx.Err() != nil {
			return
		}
		var i int
		w.locked(func() {
			i = len(w.intervals)
			w.intervals = append(w.intervals, simInterval{fault: fault.name, member: victim.name, from: w.now()})
		})
		w.tracef("%s: fault: %s", victim.name, fault.name)
		fault.inject(storm.ctx, r, victim)
		w.locked(func() { w.intervals[i].to = w.now() })
	}()
}
