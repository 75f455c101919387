package sns

// Pulse is the former name of Tick.
//
// Deprecated: Use Tick.
func (s *State) Pulse(at Moment) []Event { return s.Tick(at) }

// NextPulse is the former name of NextTick.
//
// Deprecated: Use NextTick.
func (s *State) NextPulse() (Time, bool) { return s.NextTick() }

// PulseSteps is the former name of TickSteps.
//
// Deprecated: Use TickSteps.
const PulseSteps = TickSteps

// Question is the former name of Read.
//
// Deprecated: Use Read.
type Question = Read

// Answer is the former name of Read.
//
// Deprecated: Use Read.
func (s *State) Answer(now Time, q Read) (Result, *Error) { return s.Read(now, q) }

// Trial is the former name of DryRun.
//
// Deprecated: Use DryRun.
type Trial = DryRun

// TrialQuery is the former name of DryRunQuery.
//
// Deprecated: Use DryRunQuery.
type TrialQuery = DryRunQuery
