package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
)

// simFault is one kind of fault. inject runs in its own goroutine, without simWorld.mu, and returns when the fault is
// over, which must be soon after ctx is done.
type simFault struct {
	name   string
	inject func(ctx context.Context, r *rand.Rand, victim *simMember)
}

// simFaults lists all faults. Init functions fill it, because a static initializer would form a cycle: faults cause
// events, which start faults.
var simFaults []simFault

func init() {
	simFaults = append(simFaults, []simFault{
		{"crash", injectCrash},
		{"crash of all", injectCrashOfAll},
		{"crash of a minority", injectCrashOfMinority},
		{"crash in a write", injectCrashInWrite},
		{"shutdown", injectShutdown},
		{"slow write", injectSlowWrite},
		{"failed write", injectFailedWrite},
		{"reset in a write", injectResetInWrite},
		{"pauses", injectPauses},
		{"isolation", injectIsolation},
		{"cut", injectCut},
		{"delay", injectDelay},
		{"loss", injectLoss},
		{"clock skew", injectClockSkew},
		{"low disk", injectLowDisk},
		{"snapshot", injectSnapshot},
		{"transfer", injectTransfer},
		{"member change", injectMemberChange},
		{"state version", injectStateVersion},
	}...)
}

// started returns the member's process if its node has started, or nil.
func (m *simMember) started() (p *simProcess) {
	m.w.locked(func() {
		if m.process != nil && m.process.node != nil {
			p = m.process
		}
	})
	return p
}

func injectCrash(ctx context.Context, r *rand.Rand, m *simMember) {
	d := simOutage(r)
	m.w.locked(func() { m.stop(d, r.IntN(2) == 0) })
	ctxtime.Sleep(ctx, d)
}

func injectCrashOfAll(ctx context.Context, r *rand.Rand, m *simMember) {
	d := simDelay(r)
	m.w.locked(func() {
		for _, m := range m.w.members {
			m.stop(between(r, 0, d), true)
		}
	})
	ctxtime.Sleep(ctx, d)
}

// injectCrashOfMinority crashes all members except a bare majority, which it starts if necessary.
func injectCrashOfMinority(ctx context.Context, r *rand.Rand, m *simMember) {
	m.w.locked(func() { m.w.keepOnlyMajority(r, false) })
	<-ctx.Done()
}

// injectShutdown stops a node as SIGTERM does.
func injectShutdown(_ context.Context, r *rand.Rand, m *simMember) {
	if p := m.started(); p != nil && p.close() {
		m.w.locked(func() { m.stop(simOutage(r), false) })
	}
}

func injectCrashInWrite(ctx context.Context, r *rand.Rand, m *simMember) {
	d := simOutage(r)
	setTrap(ctx, r, m, simTrap{name: "crash", delay: oneOf(r, 0, simDelay(r)), action: func() { m.stop(d, true) }})
}

func injectSlowWrite(ctx context.Context, r *rand.Rand, m *simMember) {
	setTrap(ctx, r, m, simTrap{name: "slow", delay: simDelay(r)})
}

func injectFailedWrite(ctx context.Context, r *rand.Rand, m *simMember) {
	setTrap(ctx, r, m, simTrap{name: "failure", err: errSimDisk})
}

// injectResetInWrite resets a member's connections during a write, so a request takes effect but loses its response.
func injectResetInWrite(ctx context.Context, r *rand.Rand, m *simMember) {
	setTrap(ctx, r, m, simTrap{name: "connections reset", action: func() { m.w.net.reset(m) }})
}

// setTrap applies trap to a few upcoming writes to one of the member's stores, until ctx is done.
func setTrap(ctx context.Context, r *rand.Rand, m *simMember, trap simTrap) {
	p, point := m.started(), oneOf(r, pointLog, pointLog, pointStable, pointSnapshot)
	if p == nil {
		return
	}
	trap.skip, trap.times = oneOf(r, 0, 0, 1, 2), oneOf(r, 1, 2, 3)
	m.w.locked(func() { p.traps[point] = trap })
	<-ctx.Done()
	m.w.locked(func() { clear(p.traps) })
}

func injectPauses(ctx context.Context, r *rand.Rand, m *simMember) {
	if p := m.started(); p != nil {
		m.w.locked(func() { p.pauses = simPauses{oneOf(r, 0.02, 0.1, 0.5), simDelay(r)} })
		ctxtime.Sleep(ctx, simDelay(r))
		m.w.locked(func() { p.pauses = simPauses{} })
	}
}

// disturb picks each of a member's inbound and outbound links with the given probability. It calls begin on those
// links, and end after a while.
func disturb(ctx context.Context, r *rand.Rand, m *simMember, probability float64, begin, end func(*simLink)) {
	w := m.w
	var links []*simLink
	w.locked(func() {
		for _, other := range w.activeMembers() {
			for _, ends := range [][2]*simMember{{m, other}, {other, m}} {
				if other != m && r.Float64() < probability {
					w.tracef("%s: affects the link to %s", ends[0].name, ends[1].name)
					link := w.net.link(ends[0], ends[1])
					begin(link)
					links = append(links, link)
				}
			}
		}
	})
	ctxtime.Sleep(ctx, simOutage(r))
	w.locked(func() {
		for _, link := range links {
			end(link)
		}
		w.net.changed()
	})
}

func cutLink(l *simLink)    { l.cuts++ }
func repairLink(l *simLink) { l.cuts-- }

func injectIsolation(ctx context.Context, r *rand.Rand, m *simMember) {
	disturb(ctx, r, m, 1, cutLink, repairLink)
}

func injectCut(ctx context.Context, r *rand.Rand, m *simMember) {
	disturb(ctx, r, m, 0.4, cutLink, repairLink)
}

func injectDelay(ctx context.Context, r *rand.Rand, m *simMember) {
	delay := simDelay(r)
	disturb(ctx, r, m, 0.6, func(l *simLink) { l.delay = delay }, func(l *simLink) { l.delay = 0 })
}

func injectLoss(ctx context.Context, r *rand.Rand, m *simMember) {
	loss := oneOf(r, 0.02, 0.1, 0.4)
	disturb(ctx, r, m, 0.6, func(l *simLink) { l.loss = loss }, func(l *simLink) { l.loss = 0 })
}

func injectClockSkew(ctx context.Context, r *rand.Rand, m *simMember) {
	limit := oneOf(r, 100*time.Millisecond, 3*time.Second, time.Minute)
	skew := between(r, -limit, limit)
	m.w.tracef("%s: the clock steps by %v", m.name, skew)
	m.skew.Add(int64(skew))
	ctxtime.Sleep(ctx, simOutage(r))
	m.skew.Add(-int64(skew))
}

// injectLowDisk makes one member or all members report low disk space, so that they throttle sends.
func injectLowDisk(ctx context.Context, r *rand.Rand, m *simMember) {
	members := []*simMember{m}
	if r.IntN(2) == 0 {
		m.w.locked(func() { members = m.w.activeMembers() })
	}
	for _, m := range members {
		m.lowDisk.Add(1)
		defer m.lowDisk.Add(-1)
	}
	ctxtime.Sleep(ctx, simDelay(r))
}

// injectSnapshot makes all nodes compact their logs, so that a lagging node needs a snapshot.
func injectSnapshot(_ context.Context, _ *rand.Rand, m *simMember) {
	for _, p := range m.w.running() {
		go p.node.group.takeSnapshot()
	}
}

func injectTransfer(_ context.Context, _ *rand.Rand, m *simMember) {
	for _, p := range m.w.running() {
		go p.node.handOver() // has no effect on followers
	}
}

func injectStateVersion(ctx context.Context, _ *rand.Rand, m *simMember) {
	if p := m.started(); p != nil {
		if s := p.node.Settings(); s.VersionLimit != 0 && s.VersionLimit < raftfsm.StateVersion {
			if o, err := p.node.Do(ctx, raftfsm.SetSetting{Name: "state-version-limit", Value: fmt.Sprint(s.VersionLimit + 1)}); err == nil && o.Err == nil {
				m.w.reach("state version limit raised")
			}
		}
	}
}
