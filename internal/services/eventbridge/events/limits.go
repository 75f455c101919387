package events

// The limits. They decide the outcome of commands, so changing one needs a new state version.
const (
	MaxBuses   = 100       // of an account, besides the default bus
	MaxRules   = 2000      // of a bus
	MaxTargets = 5         // of a rule
	MaxTags    = 50        // of a bus or rule
	MaxMemory  = 256 << 20 // estimated bytes of an account's rules and targets
)
