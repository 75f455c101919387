package events

import (
	"cmp"
	"time"

	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
)

// An event is matched against the rule as it was when the bus accepted the event. Otherwise, disabling a rule or
// changing its pattern would silently drop acknowledged events whose fan-out spans several log entries. Such a change
// therefore keeps the former pattern until a tick finds that the bus has finished those events.

const (
	// formerVersion is the state version from which former patterns are kept.
	formerVersion = 6

	forgetInterval = 5 * time.Second
	// forgottenPerTick is the maximum number of former patterns that one tick removes.
	forgottenPerTick = 1000
)

// formerPattern is a rule's replaced pattern. It applies to the events numbered up to lastEvent that no older
// formerPattern of the same rule covers.
type formerPattern struct {
	RuleKey
	lastEvent uint64 // target.Event.Number of the last event that this pattern applies to
	text      string // empty if the rule was disabled or had no pattern
	pattern   *sns.EventPattern
}

func compareFormer(a, b formerPattern) int {
	return cmp.Or(a.compare(b.RuleKey), cmp.Compare(a.lastEvent, b.lastEvent))
}

func (p formerPattern) amount() usage.Amount {
	a := usage.Amount{Memory: ruleOverhead + len(p.text)}
	if p.pattern != nil {
		a.Memory += p.pattern.Size()
	}
	return a
}

// activePattern returns the pattern that new events are matched against, or nil if the rule is disabled or has none.
func (r *Rule) activePattern() (text string, pattern *sns.EventPattern) {
	if r.State == Disabled { // Enabled would copy the rule, once for every event
		return "", nil
	}
	return r.Pattern, r.pattern
}

// patternFor returns the pattern that applies to an event, or nil if the event cannot match.
func (s *State) patternFor(r *Rule, event uint64) *sns.EventPattern {
	if event != 0 && s.former.Len() > 0 {
		if p, ok := s.findFormer(r.RuleKey, event); ok {
			return p.pattern
		}
	}
	_, pattern := r.activePattern()
	return pattern
}

func (s *State) findFormer(key RuleKey, event uint64) (formerPattern, bool) {
	for p := range s.former.From(formerPattern{RuleKey: key, lastEvent: event}) {
		return p, p.RuleKey == key
	}
	return formerPattern{}, false
}

// keepFormerPattern saves a rule's current pattern for its unfinished events. Call it before next replaces the rule.
func (s *State) keepFormerPattern(e fsm.Entry, next *Rule) {
	old := s.findRule(next.RuleKey)
	if e.Version() < formerVersion || old == nil || len(old.Targets) == 0 {
		return
	}
	p := formerPattern{RuleKey: old.RuleKey}
	p.text, p.pattern = old.activePattern()
	if text, _ := next.activePattern(); text == p.text {
		return
	}
	_, p.lastEvent = e.Topics().UnfinishedEvents(old.Bus.Topic())
	if _, covered := s.findFormer(p.RuleKey, p.lastEvent); p.lastEvent == 0 || covered {
		return
	}
	if s.former.Len() == 0 {
		s.forgetAt = e.Now().Add(forgetInterval)
	}
	s.addFormer(p)
}

func (s *State) addFormer(p formerPattern) {
	s.former.Set(p)
	s.usage.Add(p.Bus.Account, kindRules, p.amount())
}

func (s *State) removeFormer(p formerPattern) {
	s.former.Remove(p)
	s.usage.Add(p.Bus.Account, kindRules, p.amount().Times(-1))
}

// forgetFormerPatterns removes all former patterns of a deleted rule.
func (s *State) forgetFormerPatterns(key RuleKey) {
	for p, ok := s.findFormer(key, 0); ok; p, ok = s.findFormer(key, 0) {
		s.removeFormer(p)
	}
}

// Tick removes the former patterns whose events have all finished. Scheduled rules are fired by a worker, not by Tick.
func (s *State) Tick(e fsm.Entry) {
	if s.former.Len() == 0 || e.Now() < s.forgetAt {
		return
	}
	var finished []formerPattern
	var bus BusKey
	var first uint64
	for p := range s.former.All {
		if p.Bus != bus {
			bus = p.Bus
			first, _ = e.Topics().UnfinishedEvents(bus.Topic())
		}
		if first == 0 || p.lastEvent < first {
			if finished = append(finished, p); len(finished) == forgottenPerTick {
				break
			}
		}
	}
	for _, p := range finished {
		s.removeFormer(p)
	}
	if len(finished) < forgottenPerTick {
		s.forgetAt = e.Now().Add(forgetInterval)
	}
}

// NextTick implements fsm.State.
func (s *State) NextTick() (clustertime.Time, bool) { return s.forgetAt, s.former.Len() > 0 }

func formerFields(f *fields.Walk, p formerPattern) formerPattern {
	p.RuleKey = ruleKeyFields(f, p.RuleKey)
	p.lastEvent = f.U64(p.lastEvent)
	p.text = f.Text(p.text)
	if f.Reading && p.text != "" {
		var err error
		if p.pattern, err = sns.ParseEventPattern(p.text); err != nil {
			f.Fail(err)
		}
	}
	return p
}
