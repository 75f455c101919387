package events

import (
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
)

var (
	kindBuses = &usage.Kind{Name: "event buses", Class: usage.Definitions}
	kindRules = &usage.Kind{Name: "rules", Class: usage.Definitions} // includes the rules' targets and former patterns
)

// Estimated memory per object in bytes, excluding its strings. A bus includes its internal topic, and a target includes
// its subscription.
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

// memory estimates a rule's size in bytes, identically on every replica. The other limits do not bound memory usefully,
// because a compiled pattern can be a hundred times larger than its text.
func (r *Rule) memory() int {
	n := ruleOverhead + len(r.Bus.Name) + len(r.Name) + len(r.Pattern) + len(r.Schedule) + len(r.Description) + len(r.RoleARN) + fsm.TagsMemory(r.Tags)
	if r.pattern != nil {
		n += r.pattern.Size()
	}
	for i := range r.Targets {
		t := &r.Targets[i]
		n += targetOverhead + len(t.ID) + len(t.GivenRoleARN) + len(t.RoleARN) + len(t.ARN) + len(t.DeadLetterARN) + len(t.GroupID) + t.input.Size()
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

// growthOf applies change to a copy of a rule, and returns the resulting difference in usage.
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

// checkMemory returns a TooMuchMemory error if storing r would take the account over MaxMemory.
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
