package target

// Admission is how a bus accepts events. A service cannot retry the events that it emits, so they are accepted despite
// storage quotas and full targets, and wait there like any other accepted event, until the bus's backlog is half full.
type Admission uint8

// The kinds of admission.
const (
	// FromClient events are rejected if a target that they match is full.
	FromClient Admission = iota
	// Deferred events come from a service, and only ticks deliver them. Ticks stop under backpressure, so a command
	// that is exempt from backpressure can add no more than one bus's backlog.
	Deferred
	// Urgent events come from a service, are delivered at once, and may double the bus's backlog.
	Urgent
)
