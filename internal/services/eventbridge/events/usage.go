package events

import (
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
)

var (
	kindBuses = &usage.Kind{Name: "event buses", Class: usage.Definitions}
	kindRules = &usage.Kind{Name: "rules", Class: usage.Definitions} // with their targets and former patterns
)

// The estimated bytes of each part besides its texts. A bus includes its internal topic, and a
// target its subscription.
const (
	busOverhead    = 1500
	ruleOverhead   = 512
	targetOverhead = 768
)

// Usage implements fsm.State.
func (s *State) Usage() *usage.Ledger { return &s.usage }

func (b Bus) amount() usage.Amount {
	return usage.Amount{Count: 1, Memory: busOverhead + len(b.Name) + len(b.Description) + len(b.KMSKey) + len(b.DeadLetterARN) + fsm.TagsMemory(b.Tags)}
}

func (r *Rule) amount() usage.Amount { return usage.Amount{Count: 1, Memory: r.memory()} }

// memory estimates the bytes that a rule takes, identically on every replica. The other limits are
// no useful bound, because a compiled pattern can take a hundred times the length of its text.
func (r *Rule) memory() int {
	n := ruleOverhead + len(r.Bus.Name) + len(r.Name) + len(r.Pattern) + len(r.Schedule) + len(r.Description) + len(r.RoleARN) + fsm.TagsMemory(r.Tags)
	if r.pattern != nil {
		n += r.pattern.Size()
	}
	for i := range r.Targets {
		t := &r.Targets[i]
		n += targetOverhead + len(t.ID) + len(t.RoleARN) + len(t.ARN) + len(t.DeadLetterARN) + len(t.GroupID) + t.input.Size()
	}
	return n
}

// Growth implements fsm.Updater.
func (s *State) Growth(command any) (growth usage.Amount, isUpdate bool) {
	switch c := command.(type) {
	case PutRule:
		return s.growthOf(c.RuleKey, func(r *Rule) error {
			r.RuleConfig = c.Config
			return r.compile()
		})
	case PutTargets:
		return s.growthOf(c.RuleKey, func(r *Rule) error {
			_, err := r.mergeTargets(c.Targets, true)
			return err
		})
	}
	return growth, false
}

// growthOf tries a change on a copy of a rule.
func (s *State) growthOf(key RuleKey, change func(*Rule) error) (growth usage.Amount, isUpdate bool) {
	old := s.findRule(key)
	if old == nil {
		return growth, false
	}
	next := *old
	if change(&next) != nil {
		return growth, false
	}
	return next.amount().Minus(old.amount()), true
}

// checkMemory reports whether the account has enough memory left to store r.
func (s *State) checkMemory(r *Rule) error {
	total := s.usage.Of(r.Bus.Account, kindRules).Memory + r.memory()
	if old := s.findRule(r.RuleKey); old != nil {
		total -= old.memory()
	}
	if total > MaxMemory {
		return &Error{TooMuchMemory}
	}
	return nil
}
