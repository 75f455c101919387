package events_test

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func (m *machine) wantTimer(want clustertime.Time) {
	m.t.Helper()
	if got := m.state().NextTimer(); got != want {
		m.t.Fatalf("got the next timer in %d ms, want %d", got-m.now, want-m.now)
	}
}

func (m *machine) schedule(name, queue string) events.RuleKey {
	m.must(scheduledRule(ruleKey(name)))
	m.must(toQueues(ruleKey(name), queue))
	return ruleKey(name)
}

func timerLifecycle(m *machine) {
	key := ruleKey("lifecycle")
	m.must(scheduledRule(key))
	m.wantTimer(clustertime.Never)
	m.now += minute
	m.must(toQueues(key, "q"))
	m.wantTimer(m.now)
	testenv.Must(m.t, m.fire(m.firings(timer.Deliver)))
	m.wantMessages("q", 1)

	due := m.now + minute
	m.now++
	for _, unchanged := range []raftfsm.Command{scheduledRule(key), toQueues(key, "q"), events.SetRuleState{RuleKey: key, State: events.Enabled}} {
		m.must(unchanged)
		m.wantTimer(due)
	}
	m.must(events.RemoveTargets{RuleKey: key, IDs: []string{"q"}})
	m.wantTimer(clustertime.Never)
	m.must(toQueues(key, "q"))
	m.wantTimer(due)

	m.must(events.SetRuleState{RuleKey: key, State: events.Disabled})
	m.wantTimer(clustertime.Never)
	m.must(events.SetRuleState{RuleKey: key, State: events.Enabled})
	m.now++ // an occurrence may have fired in the millisecond of the change
	m.wantTimer(m.now)
	testenv.Must(m.t, m.fire(m.firings(timer.Invalid)))
	m.wantTimer(m.now + 1000)
	m.now += 1000
	testenv.Must(m.t, m.fire(m.firings(timer.Reschedule)))
	m.wantTimer(m.now + minute)
	m.wantMessages("q", 1)
}

func TestTimerRunsWhileTheRuleIsEnabledAndHasATarget(t *testing.T) { timerLifecycle(newMachine(t)) }

func TestStaleFiringDoesNothing(t *testing.T) {
	key := ruleKey("r")
	hourly := scheduledRule(key)
	hourly.Config.Schedule = "rate(1 hour)"
	disable, remove := events.SetRuleState{RuleKey: key, State: events.Disabled}, events.RemoveTargets{RuleKey: key, IDs: []string{"q"}}
	for name, changes := range map[string][]raftfsm.Command{
		"new schedule":  {hourly},
		"no schedule":   {patternRule(key)},
		"disabled":      {disable},
		"enabled again": {disable, scheduledRule(key)},
		"deleted":       {remove, events.DeleteRule{RuleKey: key}},
		"created again": {remove, events.DeleteRule{RuleKey: key}, scheduledRule(key), toQueues(key, "q")},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t)
			m.schedule("r", "q")
			stale := m.firings(timer.Deliver)
			for _, c := range changes {
				m.must(c)
			}
			testenv.Must(t, m.fire(stale))
			m.wantMessages("q", 0)
		})
	}
}

func TestOccurrenceFiresOnceAndNeverEarly(t *testing.T) {
	m := newMachine(t)
	m.schedule("r", "q")
	first := m.firings(timer.Deliver)
	testenv.Must(t, m.fire(first))
	m.now += minute
	second := m.firings(timer.Deliver)
	m.now--
	testenv.Must(t, m.fire(second))
	m.now++
	testenv.Must(t, m.fire(first))
	m.wantMessages("q", 1)
	testenv.Must(t, m.fire(second))
	m.wantMessages("q", 2)
}

func TestFullQueuePostponesOnlyItsRule(t *testing.T) {
	m := newMachine(t)
	m.createQueue("full")
	m.createQueue("sibling")
	m.must(iam.Update{Changes: []iam.Change{iam.SetStorageQuotas{ID: own, Quotas: iam.StorageQuotas{QueueMessages: 1}}}})
	m.must(toQueues(m.schedule("a", "full"), "sibling"))
	testenv.Must(t, m.fire(m.firings(timer.Deliver)))
	m.must(sqs.PurgeQueue{Queue: sqs.QueueKey{Account: own, Name: "sibling"}})

	m.now += minute
	m.schedule("b", "q")
	testenv.Must(t, m.fire(m.firings(timer.Deliver)))
	m.wantMessages("q", 1)
	m.wantMessages("sibling", 0)
	m.wantTimer(m.now + 1000)

	m.now += 1000
	m.must(sqs.PurgeQueue{Queue: sqs.QueueKey{Account: own, Name: "full"}})
	testenv.Must(t, m.fire(m.firings(timer.Deliver)))
	m.wantMessages("full", 1)
	m.wantMessages("sibling", 1)
}

func TestExpensiveTransformationsEndABatchEarly(t *testing.T) {
	m := newMachine(t)
	for i := range timer.MaxBatch {
		key := ruleKey(strconv.Itoa(i))
		c := toQueues(key, "q", "r", "s", "t", "u")
		for i := range c.Targets {
			c.Targets[i].Input = eventrule.InputConfig{Kind: eventrule.Template, Text: `"` + strings.Repeat("<n>", 500) + `"`, Paths: []eventrule.NamedPath{{Name: "n", Path: "$.detail"}}}
		}
		m.must(scheduledRule(key))
		m.must(c)
	}
	entries := 0
	for c := m.firings(timer.Deliver); len(c.Firings) > 0; c = m.firings(timer.Deliver) {
		testenv.Must(t, m.fire(c))
		entries++
	}
	if m.wantMessages("q", 256); entries == 1 {
		t.Error("one entry made all transformations")
	}
}

// faultyState panics when it delivers to the queue "bad".
type faultyState struct{ *events.State }

func (s faultyState) Apply(e fsm.Entry, command any, bodies [][]byte) (any, error) {
	return s.State.Apply(faultyEntry{e}, command, bodies)
}

type faultyEntry struct{ fsm.Entry }

func (e faultyEntry) Apply(command any, bodies ...[]byte) (any, error) {
	if c, ok := command.(sns.DeliverToTargets); ok && c.Entries[0].Target.ARN == queuePrefix+"bad" {
		panic("planted")
	}
	return e.Entry.Apply(command, bodies...)
}

func TestPanicInAFiringDisablesOnlyThatRule(t *testing.T) {
	service := *events.Service
	service.New = func() fsm.State { return faultyState{events.Service.New().(*events.State)} }
	m := newMachineWith(t, &service)
	m.schedule("a", "q")
	bad := m.schedule("b", "bad")
	m.schedule("c", "q")
	if err := m.fire(m.firings(timer.Deliver)); !errors.Is(err, service.PanicError) {
		t.Fatalf("got %v, want %v", err, service.PanicError)
	}
	testenv.Must(t, m.fire(m.firings(timer.Deliver)))
	m.wantMessages("q", 2)
	if outcome, err := m.Read(m.now, events.GetRule{RuleKey: bad}); err != nil || outcome.Result.(events.Rule).Enabled() {
		t.Fatalf("got %+v, %v; want a disabled rule", outcome.Result, err)
	}

	m.must(events.RemoveTargets{RuleKey: bad, IDs: []string{"bad"}})
	m.must(toQueues(bad, "q"))
	m.must(events.SetRuleState{RuleKey: bad, State: events.Enabled})
	m.now++
	testenv.Must(t, m.fire(m.firings(timer.Deliver)))
	m.wantMessages("q", 3)
}
