package target

// Admission says who puts events on a bus, which decides when the bus rejects them and when it delivers them.
type Admission uint8

// The kinds of admission.
const (
	// FromClient events are rejected if the bus, its account or a target that they match is full.
	FromClient Admission = iota
	// Deferred events describe a change that a client requested from a service. They are rejected if they may match a rule
	// and the bus is full, or if they match a target that the bus has found full. Only ticks deliver them. Ticks stop
	// under backpressure, so a command that is exempt from backpressure can add no more than one bus's backlog.
	Deferred
	// Urgent events come from a service itself, at a bounded rate. They are exempt from storage quotas, and are
	// rejected only at twice the bus's limit on unfinished fan-outs.
	Urgent
)
