package events

import "holdfast.internal/internal/pure/usage"

// Memory returns the estimated bytes of an account's rules and targets.
func (s *State) Memory(account string) int { return s.usage.Of(account, kindRules).Memory }

// UseMemory charges an account for n bytes of rule memory without creating any rules.
func (s *State) UseMemory(account string, n int) {
	s.usage.Add(account, kindRules, usage.Amount{Memory: n})
}

// FormerPatterns returns the number of superseded rule patterns that the state still keeps.
func (s *State) FormerPatterns() int { return s.former.Len() }
