package events_test

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func TestCommandsNeedStateVersion5(t *testing.T) {
	m := emptyMachine(t, events.Service).bootstrap()
	for _, kind := range events.Service.Commands {
		if err := m.InForce(kind.Zero); !errors.Is(err, raftfsm.ErrNotInForce) {
			t.Errorf("%s: got %v, want %v", kind.Name, err, raftfsm.ErrNotInForce)
		}
	}
}

func TestFullBusDeliversOnceToEachTargetInBoundedEntries(t *testing.T) {
	m, queues := newMachine(t), []string{"a", "b", "c", "d", "e"}
	for _, name := range queues {
		m.createQueue(name)
	}
	for i := range events.MaxRules {
		m.Must(patternRule(ruleKey(fmt.Sprint(i))))
		m.Must(toQueues(ruleKey(fmt.Sprint(i)), queues...))
	}
	testenv.Must(t, m.publish(defaultBus).Err)
	for before := uint64(0); ; m.Must(raftfsm.Tick{}) {
		stats := m.stats(defaultBus)
		if n := stats.Delivered - before; n == 0 || n > sns.MaxSteps {
			t.Fatalf("one entry made %d deliveries, want 1 to %d", n, sns.MaxSteps)
		}
		if before = stats.Delivered; stats.Waiting == 0 {
			break
		}
	}
	for _, name := range queues {
		m.wantMessages(name, events.MaxRules)
	}
	for _, r := range m.rules(defaultBus) {
		if r.Counters != (events.RuleCounters{Invocations: events.MaxTargets}) {
			t.Fatalf("rule %s: got %+v", r.Name, r.Counters)
		}
	}
}

func TestParsingABacklogOfLargeEventsTakesManyEntries(t *testing.T) {
	m, key := newMachine(t), ruleKey("r")
	m.Must(patternRule(key))
	m.Must(toQueues(key, "q"))
	const count = 10
	large := []byte(`{"source":"bank","detail":"` + strings.Repeat("x", 700<<10) + `"}`)
	m.Must(sns.PublishEvents{Topic: defaultBus.Topic(), Events: make([]sns.EventEntry, count)}, slices.Repeat([][]byte{large}, count)...)
	for before := count; before > 0; m.Must(raftfsm.Tick{}) {
		waiting := m.stats(defaultBus).Waiting
		if n := before - waiting; n == 0 || n > 3 {
			t.Fatalf("one entry matched %d events, want 1 to 3", n)
		}
		before = waiting
	}
}

func TestRuleCountsItsDeliveriesUntilItIsDeleted(t *testing.T) {
	m, key := newMachine(t), ruleKey("r")
	want := func(counters events.RuleCounters) {
		t.Helper()
		if got := m.rules(defaultBus)[0].Counters; got != counters {
			t.Errorf("got %+v, want %+v", got, counters)
		}
	}
	m.Must(patternRule(key))
	m.Must(toQueues(key, "q", "missing"))
	m.publish(defaultBus)
	m.Must(patternRule(key))
	m.Must(events.RemoveTargets{RuleKey: key, IDs: []string{"q", "missing"}})
	want(events.RuleCounters{Invocations: 2, FailedInvocations: 1})
	m.Must(events.DeleteRule{RuleKey: key})
	m.Must(patternRule(key))
	want(events.RuleCounters{})
}

func accounts(m *machine) {
	m.Must(sqs.DeleteQueue{Queue: sqs.QueueKey{Account: own, Name: "q"}})
	defer m.createQueue("q")
	bus := events.BusKey{Account: other, Name: events.DefaultBus}
	custom, rule := events.BusKey{Account: other, Name: "custom"}, events.RuleKey{Bus: bus, Name: "r"}
	deleteAccount := iam.Update{Changes: []iam.Change{iam.DeleteAccount{ID: other}}}
	m.Must(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: other}}})
	for _, use := range [][2]raftfsm.Command{
		{events.CreateBus{BusKey: custom}, events.DeleteBus{BusKey: custom}},
		{patternRule(rule), events.DeleteRule{RuleKey: rule}},
		{events.UpdateBus{BusKey: bus, Config: events.BusConfig{Description: "d"}}, events.UpdateBus{BusKey: bus}},
		{
			events.TagBus{BusKey: bus, TagChange: events.TagChange{Set: []policy.Tag{{Key: "k"}}}},
			events.TagBus{BusKey: bus, TagChange: events.TagChange{Remove: []string{"k"}}},
		},
	} {
		m.Must(use[0])
		m.reject(deleteAccount, string(iam.DeleteConflict))
		m.reject(raftfsm.SetSetting{Name: "region", Value: "eu-west-1"}, "event buses already exist, and their ARNs would change")
		m.Must(use[1])
	}
	m.Must(deleteAccount)
}

func TestBusInUsePinsItsAccountAndTheRegion(t *testing.T) { accounts(newMachine(t)) }

func TestDeletingABusOrAccountRemovesTheInternalTopic(t *testing.T) {
	m := newMachine(t)
	custom, foreign := events.BusKey{Account: own, Name: "custom"}, events.BusKey{Account: other, Name: events.DefaultBus}
	m.Must(events.CreateBus{BusKey: custom})
	m.Must(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: other}}})
	for bus, remove := range map[events.BusKey]raftfsm.Command{
		custom:  events.DeleteBus{BusKey: custom},
		foreign: iam.Update{Changes: []iam.Change{iam.DeleteAccount{ID: other}}},
	} {
		m.publish(bus)
		before := m.stats(bus).Events
		if m.Must(remove); before != 1 || m.stats(bus).Name != "" {
			t.Errorf("%v: got %d events, and then %+v", bus, before, m.stats(bus))
		}
	}
}

func TestEnforcingAccessDisablesFunctionRulesOfOtherAccounts(t *testing.T) {
	m, foreign := newMachine(t), events.BusKey{Account: other, Name: events.DefaultBus}
	for _, key := range []events.RuleKey{ruleKey("function"), {Bus: foreign, Name: "function"}, {Bus: foreign, Name: "queue"}} {
		c := toQueues(key, "q")
		if key.Name == "function" {
			c.Targets[0].ARN = "arn:aws:lambda:us-east-1:" + key.Bus.Account + ":function:f"
		}
		m.Must(patternRule(key))
		m.Must(c)
	}
	m.Must(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	var got []bool
	for _, r := range slices.Concat(m.rules(defaultBus), m.rules(foreign)) {
		got = append(got, r.Enabled())
	}
	if want := []bool{true, false, true}; !slices.Equal(got, want) {
		t.Errorf("got enabled %v, want %v", got, want)
	}
}

func TestPageEndsEarlyForLargePatterns(t *testing.T) {
	m := newMachine(t)
	for i := range 100 {
		c := patternRule(ruleKey(fmt.Sprint(i)))
		c.Config.Pattern = `{"a":["` + strings.Repeat("€", 4000) + `"]}`
		m.Must(c)
	}
	outcome, err := m.Read(m.Now, events.ListRules{Bus: defaultBus, Range: events.Range{Limit: 100}})
	if page, _ := outcome.Result.(events.RulePage); err != nil || len(page.Rules) != 22 || !page.More {
		t.Errorf("got %d rules, more %t, %v; want 22 and more", len(page.Rules), page.More, err)
	}
}

func TestMemoryLimitRejectsOnlyGrowthOfThatAccount(t *testing.T) {
	m, key := newMachine(t), ruleKey("r")
	m.Must(patternRule(key))
	m.Must(toQueues(key, "q"))
	m.state().UseMemory(own, events.MaxMemory-m.state().Memory(own))

	longer := patternRule(key)
	longer.Config.Description = "d"
	for _, c := range []raftfsm.Command{
		longer, patternRule(ruleKey("new")), toQueues(key, "second"),
		events.TagRule{RuleKey: key, TagChange: events.TagChange{Set: []policy.Tag{{Key: "k"}}}},
	} {
		m.reject(c, events.TooMuchMemory)
	}
	m.Must(patternRule(key))
	m.Must(toQueues(key, "q"))
	m.Must(events.SetRuleState{RuleKey: key, State: events.Disabled})
	m.Must(patternRule(events.RuleKey{Bus: events.BusKey{Account: other, Name: events.DefaultBus}, Name: "r"}))
	m.Must(events.RemoveTargets{RuleKey: key, IDs: []string{"q"}})
	m.Must(longer)
}

func liveHeap() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // the second collection empties sync.Pools
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

func TestMemoryEstimateCoversTheHeap(t *testing.T) {
	const rules = 1000
	template := eventrule.InputConfig{Kind: eventrule.Template, Text: `{"n":<n>}`, Paths: []eventrule.NamedPath{{Name: "n", Path: "$.detail.n"}}}
	for _, c := range []struct {
		name    string
		rule    func(events.RuleKey) events.PutRule
		targets int
		input   eventrule.InputConfig
	}{
		{name: "pattern", rule: patternRule},
		{name: "pattern and a target", rule: patternRule, targets: 1},
		{name: "schedule and a target", rule: scheduledRule, targets: 1},
		{name: "pattern and five targets", rule: patternRule, targets: 5},
		{name: "pattern and five transformers", rule: patternRule, targets: 5, input: template},
	} {
		m := newMachine(t)
		before := liveHeap()
		for i := range rules {
			key := ruleKey(fmt.Sprint("rule-", i))
			targets := toQueues(key, []string{"a", "b", "c", "d", "e"}[:c.targets]...)
			for i := range targets.Targets {
				targets.Targets[i].Input = c.input
			}
			m.Must(c.rule(key))
			m.Must(targets)
		}
		m.Log = nil
		heap, estimate := (liveHeap()-before)/rules, m.state().Memory(own)/rules
		if t.Logf("%s: %d bytes, estimated %d", c.name, heap, estimate); estimate < heap || estimate > 2*heap {
			t.Errorf("%s: want an estimate of one to two times the heap", c.name)
		}
	}
}
