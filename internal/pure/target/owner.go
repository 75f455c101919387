package target

import "holdfast.internal/pure/clustertime"

// Owner is how package sns reaches the services that own internal topics. It is called while a log
// entry is applied, so it must be deterministic, and it must not apply commands.
type Owner interface {
	// Exists reports whether the bus or group exists. It must change nothing.
	Exists(g Group) bool
	// Match decides whether an event goes to a target, and with what body. It must change nothing,
	// and may be called more than once for one delivery.
	Match(r Ref, e *Event) Match
	// Finished reports the end of a delivery.
	Finished(r Ref, result Result)
	// Drained reports that a transient target's last pending delivery has ended. If it returns
	// true, the target is removed even if it is paused or has dead letters.
	Drained(r Ref) (remove bool)
	// DeniesPublish reports whether a topic's policy explicitly denies a sender, and how many steps evaluation took.
	DeniesPublish(from Sender, account, topic string) (denied bool, steps int)
	// DeniesRole reports whether a bound target's role may not send a body to its queue, topic or bus, and how many
	// steps evaluation took.
	DeniesRole(t *Target, body []byte) (denied bool, steps int)
	// ValidText is sqs.ValidText, which package sns cannot import.
	ValidText(body []byte) bool
}

// Group names an event bus or schedule group.
type Group struct{ Service, Account, Name string }

// Ref names a target.
type Ref struct {
	Group
	ID        ID
	SourceARN string // ARN of the target's rule or schedule
}

// Event is an event that is being fanned out.
type Event struct {
	JSON       []byte           // must not be changed
	IngestedAt clustertime.Time // when the bus accepted it
	// Number increases with each event whose fan-out spans several log entries. It can be 0 in the entry that accepts
	// the event, and is 0 for a dead letter.
	Number   uint64
	Redriven bool // the event is a redriven dead letter of the target
	// Parsed lets the Owner cache the parsed event for all targets. It can be reset to nil between any two calls, so
	// neither a Match nor its Steps may depend on it.
	Parsed any
}

// Match is the owner's decision about one event and target.
type Match struct {
	Matched bool
	// Transformed is true if the target gets Body, even an empty one, instead of the event.
	Transformed bool
	Body        []byte
	// Invalid is true if the event matched but could not be transformed, or if the pattern could not be evaluated. The
	// delivery then fails, and the original event becomes the dead letter.
	Invalid bool
	Problem Problem // the reason, if Invalid is set
	// Steps is the work done, in the unit of sns.MaxSteps. It excludes the target's one step and the size of Body.
	Steps int
}

// Problem is the reason why a Match is Invalid.
type Problem uint8

// The values of Problem.
const (
	InvalidJSON      Problem = iota // the transformed input would not be JSON
	InputTooLarge                   // the transformed input would exceed MaxBodySize
	PatternUndecided                // matching would take too many steps
)

// Status describes how a delivery ended.
type Status uint8

// The statuses of a finished delivery.
const (
	Delivered    Status = iota + 1 // delivered, or deduplicated by a FIFO queue
	DeadLettered                   // failed and moved to the dead-letter queue
	Lost                           // failed, and no dead-letter queue accepted the event
	Dropped                        // dropped by an operator
)

// Result is the outcome of a finished delivery.
type Result struct {
	Status Status
	Cause  uint8 // why the delivery failed, as an sns.Outcome, whose String describes it
	Former bool  // the delivery was to the target's previous function, and was pending when the target was updated
}

// Stats describes an internal topic. The counters start when the topic is first used.
type Stats struct {
	Group
	Targets int
	Waiting int // events whose fan-out is unfinished
	Pending int // pending deliveries

	Events       uint64 // events accepted by a bus, from PutEvents, other buses and schedules
	Unmatched    uint64 // accepted events that matched no target
	Delivered    uint64
	Failed       uint64
	DeadLettered uint64 // failed deliveries that went to a dead-letter queue
}

// Backlog is the unfinished fan-outs of an SNS topic or an internal topic.
type Backlog struct {
	Account, Topic string
	Count          int
	Oldest         clustertime.Time // when the oldest event was accepted
	WaitsFor       Target           // the full target that the oldest event waits for; zero if there is none
}
