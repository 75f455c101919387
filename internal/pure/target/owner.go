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
	// DeniesPublish reports whether a topic's policy explicitly denies a sender, and the steps of the decision.
	DeniesPublish(from Sender, account, topic string) (denied bool, steps int)
	// ValidText is sqs.ValidText, which package sns cannot import.
	ValidText(body []byte) bool
}

// Group names an event bus or schedule group.
type Group struct{ Service, Account, Name string }

// Ref names a target.
type Ref struct {
	Group
	ID        ID
	SourceARN string // of its rule or schedule
}

// Event is an event that is being fanned out.
type Event struct {
	JSON       []byte           // must not be changed
	IngestedAt clustertime.Time // when the bus accepted it
	// Number rises with each event whose fan-out spans several log entries. It can be 0 in the entry
	// that accepts the event, and is 0 for a dead letter.
	Number   uint64
	Redriven bool // it is a dead letter of the target
	// Parsed is for the owner, to parse the event once for all targets. It can be reset to nil
	// between any two calls, so neither a Match nor its Steps may depend on it.
	Parsed any
}

// Match is the owner's decision about one event and target.
type Match struct {
	Matched bool
	// Transformed says that the target gets Body, even an empty one, instead of the event.
	Transformed bool
	Body        []byte
	// Invalid says that the event matched but could not be transformed, or that the pattern could
	// not be decided. The delivery fails, and its dead letter is the event.
	Invalid bool
	Problem Problem // why it is Invalid
	// Steps is the work in units of sns.MaxSteps, beyond one step for the target and the size of Body.
	Steps int
}

// Problem says why a Match is Invalid.
type Problem uint8

// The problems.
const (
	InvalidJSON      Problem = iota // the transformed input would not be JSON
	InputTooLarge                   // it would exceed MaxBodySize
	PatternUndecided                // matching would take too many steps
)

// Status says how a delivery ended.
type Status uint8

// The statuses of a finished delivery.
const (
	Delivered    Status = iota + 1 // or deduplicated by a FIFO queue
	DeadLettered                   // it failed, and is in the dead-letter queue
	Lost                           // it failed, and no dead-letter queue took it
	Dropped                        // by an operator
)

// Result is the end of a delivery.
type Result struct {
	Status Status
	Cause  uint8 // of a failure: an sns.Outcome, whose String describes it
	Former bool  // it was a pending delivery to the function that the target was before an update
}

// Stats describes an internal topic. The counters start when the topic is first used.
type Stats struct {
	Group
	Targets int
	Waiting int // events whose fan-out is unfinished
	Pending int // pending deliveries

	Events       uint64 // accepted by a bus, from PutEvents, other buses and schedules
	Unmatched    uint64 // of those, the ones that matched no target
	Delivered    uint64
	Failed       uint64
	DeadLettered uint64 // of Failed
}

// Backlog is the unfinished fan-outs of an SNS topic or an internal topic.
type Backlog struct {
	Account, Topic string
	Count          int
	Oldest         clustertime.Time // when it was accepted
	WaitsFor       Target           // the full target that the oldest event waits for; zero if there is none
}
