package events

import (
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

var _ fsm.TopicOwner = (*State)(nil)

// RuleCounters are running totals of a rule's finished deliveries.
type RuleCounters struct {
	Invocations       uint64 // includes failed invocations
	FailedInvocations uint64 // deliveries that were dead-lettered or lost
}

// countedRule holds a rule's counters. It is stored separately so that counting a delivery does not copy the rule.
type countedRule struct {
	RuleKey
	RuleCounters
}

// OwnsTopic implements fsm.TopicOwner.
func (s *State) OwnsTopic(account, name string) bool {
	_, err := s.bus(BusKey{account, name})
	return err == nil
}

// MatchTarget implements fsm.TopicOwner.
func (s *State) MatchTarget(e fsm.Entry, ref target.Ref, event *target.Event) target.Match {
	found, ok := s.targets[sns.SubscriptionID(ref.ID)]
	if !ok {
		return target.Match{}
	}
	pattern := s.patternFor(found.rule, event.Number)
	if pattern == nil && (!event.Redriven || !found.rule.Enabled()) {
		return target.Match{}
	}
	parsed, ok := event.Parsed.(*eventrule.Event)
	if !ok {
		parsed = eventrule.NewEvent(string(event.JSON))
		event.Parsed = parsed
	}
	parsed.StateVersion = e.Version()
	if pattern == nil { // a redriven scheduled event, which needs no pattern match
		return found.rule.transform(found.target, parsed, event.IngestedAt)
	}
	matched, steps, failure := parsed.Match(pattern)
	switch {
	case failure != nil:
		return target.Match{Matched: true, Invalid: true, Problem: failure.Problem, Steps: steps}
	case !matched:
		return target.Match{Steps: steps}
	}
	m := found.rule.transform(found.target, parsed, event.IngestedAt)
	m.Steps += steps
	return m
}

// transform builds the body that target t receives for an event.
func (r *Rule) transform(t *Target, event *eventrule.Event, ingestedAt clustertime.Time) target.Match {
	if t.input == nil {
		return target.Match{Matched: true}
	}
	body, steps, failure := t.input.Apply(event, eventrule.Rule{ARN: r.arn, Name: r.Name}, int64(ingestedAt))
	if failure != nil {
		return target.Match{Matched: true, Invalid: true, Problem: failure.Problem, Steps: steps}
	}
	return target.Match{Matched: true, Transformed: true, Body: []byte(body), Steps: steps}
}

// DeliveryFinished implements fsm.TopicOwner.
func (s *State) DeliveryFinished(_ fsm.Entry, ref target.Ref, result target.Result) {
	found, ok := s.targets[sns.SubscriptionID(ref.ID)]
	if !ok || result.Status == target.Dropped {
		return
	}
	c := countedRule{found.rule.RuleKey, s.countersOf(found.rule.RuleKey)}
	c.Invocations++
	if result.Status != target.Delivered {
		c.FailedInvocations++
	}
	s.counters.Set(c)
}

func (s *State) countersOf(key RuleKey) RuleCounters {
	c, _ := s.counters.Find(countedRule{RuleKey: key})
	return c.RuleCounters
}

// TargetDrained implements fsm.TopicOwner. It returns false, because idle rule targets keep their subscriptions.
func (*State) TargetDrained(fsm.Entry, target.Ref) bool { return false }
