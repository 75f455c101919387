package events_test

import (
	"fmt"
	"testing"

	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

func TestEventIsMatchedAgainstTheRuleAsItWasWhenAccepted(t *testing.T) {
	m := newMachine(t)
	m.Must(raftfsm.SetVersion{Version: 6})
	m.createQueue("bulk")
	for i := range sns.MaxSteps { // filler rules, so that the real rule is evaluated in a later log entry
		key := ruleKey(fmt.Sprint("bulk", i))
		m.Must(patternRule(key))
		m.Must(toQueues(key, "bulk"))
	}
	rule := patternRule(ruleKey("orders"))
	m.Must(rule)
	m.Must(toQueues(rule.RuleKey, "q"))
	memory := m.state().Usage().Total().Sum().Memory
	otherPattern := rule
	otherPattern.Config.Pattern = `{"source":["billing"]}`

	for _, step := range []struct {
		events int // number of events accepted before the change
		change raftfsm.Command
	}{
		{1, events.SetRuleState{RuleKey: rule.RuleKey, State: events.Disabled}},
		{2, events.SetRuleState{RuleKey: rule.RuleKey, State: events.Enabled}},
		{4, otherPattern},
		{0, rule},
		{0, otherPattern},
		{8, rule},
		{16, events.SetRuleState{RuleKey: rule.RuleKey, State: events.Disabled}},
	} {
		for range step.events {
			testenv.Must(t, m.publish(defaultBus).Err)
		}
		m.Must(step.change)
		m = m.restored(m.snapshot())
	}
	m.wantMessages("q", 0)
	for at, due := m.NextTick(); due && at < m.Now+minute; at, due = m.NextTick() {
		m.Now = max(m.Now, at)
		m.Must(raftfsm.Tick{})
	}
	m.wantMessages("q", 1+4+16)
	if got := m.state().Usage().Total().Sum().Memory; got > memory || m.state().FormerPatterns() > 0 {
		t.Errorf("%d former patterns remain, and the rules take %d bytes instead of %d", m.state().FormerPatterns(), got, memory)
	}
}
