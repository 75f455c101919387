package events

// These limits affect the outcome of replicated commands, so changing a limit requires a new state version.
const (
	MaxBuses   = 100       // per account, not counting the default bus
	MaxRules   = 2000      // per bus
	MaxTargets = 5         // per rule
	MaxTags    = 50        // per bus or rule
	MaxMemory  = 256 << 20 // estimated bytes of an account's rules and targets
)
