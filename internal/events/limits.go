package events

// The limits. They decide the outcome of commands, so changing one needs a new state version.
const (
	MaxBuses   = 100       // of an account, besides the default bus
	MaxRules   = 2000      // of a bus
	MaxTargets = 5         // of a rule
	MaxTags    = 50        // of a bus or rule
	MaxMemory  = 256 << 20 // estimated bytes of an account's rules and targets
)

// The estimated bytes of a rule, target or tag besides its texts. A target includes its subscription.
const (
	ruleOverhead   = 512
	targetOverhead = 768
	tagOverhead    = 32
)

// memory estimates the bytes that a rule takes, identically on every replica. The other limits are
// no useful bound, because a compiled pattern can take a hundred times the length of its text.
func (r *Rule) memory() int {
	n := ruleOverhead + len(r.Bus.Name) + len(r.Name) + len(r.Pattern) + len(r.Schedule) + len(r.Description) + len(r.RoleARN)
	if r.pattern != nil {
		n += r.pattern.Size()
	}
	for _, t := range r.Tags {
		n += tagOverhead + len(t.Key) + len(t.Value)
	}
	for i := range r.Targets {
		t := &r.Targets[i]
		n += targetOverhead + len(t.ID) + len(t.RoleARN) + len(t.ARN) + len(t.DeadLetterARN) + len(t.GroupID) + t.input.Size()
	}
	return n
}

// checkMemory reports whether the account has enough memory left to store r.
func (s *State) checkMemory(r *Rule) error {
	total := s.memory[r.Bus.Account] + r.memory()
	if old := s.findRule(r.RuleKey); old != nil {
		total -= old.memory()
	}
	if total > MaxMemory {
		return &Error{TooMuchMemory}
	}
	return nil
}
