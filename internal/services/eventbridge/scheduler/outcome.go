package scheduler

import (
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

// Result is the delivery status of an occurrence. Its numeric values are persisted.
type Result uint8

// The results. After Throttled, Unreadable, Invalid, Panicked or AwaitingRole, the occurrence is still due.
const (
	None         Result = iota
	Pending             // the target function has not accepted the delivery yet
	Delivered           // the target accepted the delivery
	DeadLettered        // the delivery failed and went to the dead-letter queue
	Lost                // the delivery failed and no dead-letter queue accepted it
	Dropped             // an operator discarded the delivery
	Throttled           // the target or a storage quota has no capacity
	Unreadable          // the leader cannot read the schedule's Details
	Invalid             // the leader cannot evaluate the schedule
	Panicked            // firing the schedule caused a panic
	AwaitingRole        // the schedule's role is denied, and the schedule was written less than roleGrace ago
)

var resultNames = [...]string{
	"", "pending", "delivered", "dead-lettered", "lost", "dropped", "throttled", "unreadable", "invalid", "internal error",
	"waiting for its role's permissions",
}

func (r Result) String() string { return resultNames[r] }

// Outcome is the result of a schedule's latest occurrence. It is reset when the schedule's target changes.
type Outcome struct {
	Time   clustertime.Time
	Result Result
	Cause  sns.Outcome // reason for the failure; set only for DeadLettered and Lost
}

// Failure is an occurrence that was dead-lettered or lost.
type Failure struct {
	Schedule string // name of the schedule
	Outcome
}

// Counters are the running totals of an account.
type Counters struct {
	Fired    uint64
	Missed   uint64 // occurrences that were skipped because an earlier occurrence fired late
	Failed   uint64 // fired occurrences that were dead-lettered or lost
	LastMiss clustertime.Time
}
