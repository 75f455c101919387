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
	m.T.Helper()
	if got := m.state().NextTimer(); got != want {
		m.T.Fatalf("got the next timer in %d ms, want %d", got-m.Now, want-m.Now)
	}
}

func (m *machine) schedule(name, queue string) events.RuleKey {
	m.Must(scheduledRule(ruleKey(name)))
	m.Must(toQueues(ruleKey(name), queue))
	return ruleKey(name)
}

func timerLifecycle(m *machine) {
	key := ruleKey("lifecycle")
	m.Must(scheduledRule(key))
	m.wantTimer(clustertime.Never)
	m.Now += minute
	m.Must(toQueues(key, "q"))
	m.wantTimer(m.Now)
	testenv.Must(m.T, m.fire(m.firings(timer.Deliver)))
	m.wantMessages("q", 1)

	due := m.Now + minute
	m.Now++
	for _, unchanged := range []raftfsm.Command{scheduledRule(key), toQueues(key, "q"), events.SetRuleState{RuleKey: key, State: events.Enabled}} {
		m.Must(unchanged)
		m.wantTimer(due)
	}
	m.Must(events.RemoveTargets{RuleKey: key, IDs: []string{"q"}})
	m.wantTimer(clustertime.Never)
	m.Must(toQueues(key, "q"))
	m.wantTimer(due)

	m.Must(events.SetRuleState{RuleKey: key, State: events.Disabled})
	m.wantTimer(clustertime.Never)
	m.Must(events.SetRuleState{RuleKey: key, State: events.Enabled})
	m.Now++ // the timer skips the millisecond of the change, in which it may already have fired
	m.wantTimer(m.Now)
	testenv.Must(m.T, m.fire(m.firings(timer.Invalid)))
	m.wantTimer(m.Now + 1000)
	m.Now += 1000
	testenv.Must(m.T, m.fire(m.firings(timer.Reschedule)))
	m.wantTimer(m.Now + minute)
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
				m.Must(c)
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
	m.Now += minute
	second := m.firings(timer.Deliver)
	m.Now--
	testenv.Must(t, m.fire(second))
	m.Now++
	testenv.Must(t, m.fire(first))
	m.wantMessages("q", 1)
	testenv.Must(t, m.fire(second))
	m.wantMessages("q", 2)
}

func TestFullQueuePostponesOnlyItsRule(t *testing.T) {
	m := newMachine(t)
	m.createQueue("full")
	m.createQueue("sibling")
	m.Must(iam.Update{Changes: []iam.Change{iam.SetStorageQuotas{ID: own, Quotas: iam.StorageQuotas{QueueMessages: 1}}}})
	m.Must(toQueues(m.schedule("a", "full"), "sibling"))
	testenv.Must(t, m.fire(m.firings(timer.Deliver)))
	m.Must(sqs.PurgeQueue{Queue: sqs.QueueKey{Account: own, Name: "sibling"}})

	m.Now += minute
	m.schedule("b", "q")
	testenv.Must(t, m.fire(m.firings(timer.Deliver)))
	m.wantMessages("q", 1)
	m.wantMessages("sibling", 0)
	m.wantTimer(m.Now + 1000)

	m.Now += 1000
	m.Must(sqs.PurgeQueue{Queue: sqs.QueueKey{Account: own, Name: "full"}})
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
		m.Must(scheduledRule(key))
		m.Must(c)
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
	if outcome, err := m.Read(m.Now, events.GetRule{RuleKey: bad}); err != nil || outcome.Result.(events.Rule).Enabled() {
		t.Fatalf("got %+v, %v; want a disabled rule", outcome.Result, err)
	}

	m.Must(events.RemoveTargets{RuleKey: bad, IDs: []string{"bad"}})
	m.Must(toQueues(bad, "q"))
	m.Must(events.SetRuleState{RuleKey: bad, State: events.Enabled})
	m.Now++
	testenv.Must(t, m.fire(m.firings(timer.Deliver)))
	m.wantMessages("q", 3)
}
