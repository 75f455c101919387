package scheduler

import (
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

// Result is what became of an occurrence. Its values are stored.
type Result uint8

// The results. After the last four, the occurrence is still due.
const (
	None         Result = iota
	Pending             // a function has yet to accept it
	Delivered           // to the target
	DeadLettered        // it failed, and is in the dead-letter queue
	Lost                // it failed, and no dead-letter queue took it
	Dropped             // by an operator
	Throttled           // the target or a storage quota has no capacity
	Unreadable          // the leader cannot read the schedule's Details
	Invalid             // the leader cannot evaluate the schedule
	Panicked            // firing it caused a panic
)

var resultNames = [...]string{
	"", "pending", "delivered", "dead-lettered", "lost", "dropped", "throttled", "unreadable", "invalid", "internal error",
}

func (r Result) String() string { return resultNames[r] }

// Outcome is the latest result of a schedule at its current target.
type Outcome struct {
	Time   clustertime.Time
	Result Result
	Cause  sns.Outcome // if the result is DeadLettered or Lost
}

// Failure is an occurrence that was dead-lettered or lost.
type Failure struct {
	Schedule string // its name
	Outcome
}

// Counters are the running totals of an account.
type Counters struct {
	Fired    uint64
	Missed   uint64 // occurrences that were skipped because an earlier one fired late
	Failed   uint64 // of Fired, those that were dead-lettered or lost
	LastMiss clustertime.Time
}
