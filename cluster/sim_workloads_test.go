package cluster

import (
	"cmp"
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"sync"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/sqs"
)

// simClients ties all client workloads to the simWorld. Backups and disk copies are captured during the faults, but
// restored only after the last fault, because file I/O would make the schedule unrepeatable.
type simClients struct {
	*simLoad
	w         *simWorld
	consumers *simConsumers
	alarms    *simAlarms
	events    *simEventBridge
	probes    *simProbes
	retries   *simRetries

	// The following fields are guarded by simWorld.mu.
	setUpIndex uint64 // the log index from which all queues and topics exist; 0 until then
	backups    []simBackup
	survivor   *simSurvivor // the disk copy that is hardest to recover from so far
}

func init() {
	simFaults = append(simFaults, simFault{"backup", injectBackup}, simFault{"disk copy for a recovery", injectSurvivor})
}

func newSimClients(w *simWorld) *simClients {
	nodes := func() (list []*Node) {
		for _, p := range w.running() {
			list = append(list, p.node)
		}
		return list
	}
	identifiers, audit := newSimIdentifiers(), &simAudit{w: w}
	newLoad := func(name string) *simLoad {
		l := newSimLoad(name, w.seed, nodes, identifiers)
		l.pause, l.audit = w.pauseBeforeResponse, audit
		return l
	}
	consumers := newSimConsumers(newSimConsumerPlan(w.seed, w.plan.version), newLoad("consumers"), w.reach)
	return &simClients{
		w: w, simLoad: newLoad("origin"), consumers: consumers,
		alarms: newSimAlarms(w, newLoad("alarms")), events: newSimEventBridge(w, newLoad("events")),
		probes:  &simProbes{w: w, load: newLoad("probes"), stopped: true},
		retries: &simRetries{w: w, load: newLoad("retries"), acknowledged: map[string][]sqs.MessageID{}},
	}
}

// start starts the clients on a newly bootstrapped cluster, and they run until ctx is done. The returned function
// checks the results; call it after ctx is done and all faults have ended.
func (c *simClients) start(ctx context.Context) (check func()) {
	index, err := c.setUp()
	if err = errors.Join(err, c.consumers.setUp(), c.alarms.setUp(), c.events.setUp(), c.probes.setUp(), c.retries.setUp()); err != nil {
		c.w.failf("create queues and topics: %v", err)
	}
	c.w.locked(func() { c.setUpIndex = index })
	endFaults := c.recorder.StartFault("simulated", nil, "all faults of the seed")
	var running sync.WaitGroup
	running.Go(func() { c.run(ctx) })
	running.Go(func() { c.consumers.run(ctx) })
	running.Go(func() { c.alarms.run(ctx) })
	running.Go(func() { c.events.run(ctx) })
	running.Go(func() { c.probes.run(ctx) })
	running.Go(func() { c.retries.run(ctx) })
	return func() {
		running.Wait()
		endFaults()
		c.skewed = c.w.hadClockSkew()
		c.alarms.check(c.skewed)
		c.checkConsumers()
		c.events.check()
		c.retries.check()
		c.checkHistory()
		c.probes.checkService()
		c.checkRestores()
	}
}

func (c *simClients) checkHistory() {
	c.drain()
	report := c.check(c.recorder.Operations())
	if err := errors.Join(simVerdict(report), c.identifiers.err()); err != nil {
		c.w.failf("%v", err)
	}
	for _, counter := range []string{
		checker.UnknownOutcomes, checker.DeadLetters, checker.Duplicates, checker.CopiesInQueues, checker.RetriesUsedUp,
		checker.FilteredOut, checker.TopicInOrder,
	} {
		if report.Counters[counter] > 0 {
			c.w.reach("history with " + counter)
		}
	}
	if slices.ContainsFunc(c.recorder.Operations(), simReceivedLargeBody) {
		c.w.reach("history with a large body received")
	}
	c.w.measure("client operations", int64(report.Coverage.Operations))
}

func (c *simClients) checkConsumers() {
	s := c.consumers
	if len(s.sources) == 0 {
		return
	}
	s.load.skewed = c.skewed
	began := c.w.now()
	stuck := s.drain()
	c.w.measure("milliseconds until the consumers have drained their queues", (c.w.now() - began).Milliseconds())
	ledger := c.ledger(math.MaxUint64, c.w.reach)
	if err := cmp.Or(s.check(ledger), stuck, s.compareState(ledger)); err != nil {
		c.w.failf("%v", err)
	}
}

// ledger returns the model of the consumers' queues as of a log index.
func (c *simClients) ledger(index uint64, reach func(string)) (l *simLedger) {
	c.w.locked(func() {
		c.w.raft.checkDigests()
		l = newSimLedger(c.consumers.sources, c.w.raft.committed, index, reach)
	})
	return l
}

func simReceivedLargeBody(o history.Operation) bool {
	return slices.ContainsFunc(o.Messages, func(m history.Delivery) bool { return len(m.Body) > smallContents })
}

// checkRestores restores a sample of the captured backups and disks. Restoring all of them would be too slow.
func (c *simClients) checkRestores() {
	ctx, r, restores := c.w.t.Context(), c.w.random("restores"), newSimRestores(c.simLoad)
	restores.consumers, restores.ledger = c.consumers.simConsumerPlan, func(index uint64) *simLedger { return c.ledger(index, func(string) {}) }
	check := func(state string, err error) {
		if err != nil {
			c.w.failf("%v", err)
		}
		c.w.reach(state)
	}
	var backups []simBackup
	var s *simSurvivor
	c.w.locked(func() { backups, s = c.backups, c.survivor })
	if len(backups) > 0 {
		b := oneOf(r, backups...)
		check("backup restored", restores.restore(ctx, b))
		if r.IntN(3) == 0 {
			check("backup restored again", restores.restore(ctx, b))
		}
	}
	if s != nil {
		state := "recovered from one disk"
		switch {
		case s.overwritten:
			state += " with entries that the majority has overwritten"
		case s.unconfirmed() > 0:
			state += " with entries not known to be committed"
		}
		check(state, restores.recoverFrom(ctx, *s))
	}
}

func injectBackup(ctx context.Context, _ *rand.Rand, m *simMember) {
	p, c := m.started(), m.w.clients
	if p == nil {
		return
	}
	p.call(func() {
		if b, err := c.backUp(ctx, p.node); err == nil && !p.crashed() {
			m.w.locked(func() { c.backups = append(c.backups, b) })
		}
	})
}

func injectSurvivor(_ context.Context, _ *rand.Rand, m *simMember) {
	m.w.locked(func() { m.w.clients.copyDisk(m, false) })
}

// copyDisk copies the member's disk as it would be if the process were killed now. It also runs just before a leader
// overwrites entries, because only such entries can assign an identifier differently from the majority, and a copy at a
// random time almost never has any. The caller must hold simWorld.mu.
func (c *simClients) copyDisk(m *simMember, overwritten bool) {
	disk := *m.disk
	disk.log = slices.Concat(disk.log, disk.unsynced)
	if m.process != nil {
		disk.mark = m.process.stores.Committed.Mark()
	}
	if c.setUpIndex == 0 || disk.mark.Index < c.setUpIndex {
		return
	}
	s := simSurvivor{disk: &disk, overwritten: overwritten}
	if c.survivor == nil || s.harderThan(*c.survivor) {
		s.inherited = c.inherited(disk.mark.Index)
		c.survivor = &s
	}
}
