package sqs

// Pulse is the former name of Tick.
//
// Deprecated: Use Tick.
func (s *State) Pulse(at Moment) []Event { return s.Tick(at) }

// NextPulse is the former name of NextTick.
//
// Deprecated: Use NextTick.
func (s *State) NextPulse() (Time, bool) { return s.NextTick() }
