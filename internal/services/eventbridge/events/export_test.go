package events

import "holdfast.internal/internal/pure/usage"

// Memory returns the estimated bytes of an account's rules and targets.
func (s *State) Memory(account string) int { return s.usage.Of(account, kindRules).Memory }

// UseMemory charges an account for rules that it does not have.
func (s *State) UseMemory(account string, n int) {
	s.usage.Add(account, kindRules, usage.Amount{Memory: n})
}

// FormerPatterns returns how many are kept.
func (s *State) FormerPatterns() int { return s.former.Len() }
