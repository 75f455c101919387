package events

// Memory returns the estimated bytes of an account's rules and targets.
func (s *State) Memory(account string) int { return s.memory[account] }

// UseMemory charges an account for rules that it does not have.
func (s *State) UseMemory(account string, n int) { s.memory[account] += n }
