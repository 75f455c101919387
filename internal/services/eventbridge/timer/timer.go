// Package timer is the deterministic interface between a service that owns timers, such as schedules or scheduled
// rules, and the leader worker that fires them (package timerworker).
//
// A state machine cannot evaluate calendar expressions, because time zone data differs between nodes. The worker
// therefore proposes each firing with its payload and next due time, and the owner delivers the payload and advances
// the timer in one log entry. The owner ignores a firing whose revision or due time no longer matches the timer, which
// makes firings idempotent.
package timer

import (
	"errors"
	"iter"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
)

// Owner is an fsm.State that has timers. Its methods must not modify the state.
//
// Each timer has a wake time: its due time, or the result of RetryTime if the timer was postponed.
type Owner interface {
	// NextTimer returns the earliest wake time, or clustertime.Never.
	NextTimer() clustertime.Time
	// DueTimers yields the timers whose wake time is not after now, in the order in which to fire them.
	DueTimers(now clustertime.Time) iter.Seq[Timer]
	// FireCommand returns the command that applies a batch, and is called without the state's lock. The command must
	// change the wake time of every timer whose firing is not stale. To bound its work, the command may skip the tail
	// of the batch, which the worker then proposes again.
	FireCommand(Batch) any
}

// Timer describes an enabled schedule or scheduled rule to the worker.
type Timer struct {
	ID       fsm.ResourceID
	Revision uint64 // changes with the definition; never reused, even if the timer is recreated
	// Due is a lower bound: the next occurrence is the first one at or after Due. A state machine can therefore start a
	// timer by setting Due to the current time.
	Due clustertime.Time
	// Earliest, if not 0, replaces Due as the lower bound for cron() expressions. Due may have been computed with
	// different time zone data, so the leader may find an unfired occurrence between Earliest and Due.
	Earliest clustertime.Time

	Stored bool // whether Define needs the stored body that Body identifies
	Body   uint64
	// Define returns the definition. It is called without the state's lock.
	Define func(stored []byte) (Definition, error)
	// Delivery returns the command that would deliver a payload, so that the worker can check the destinations'
	// capacity before proposing. It is called without the state's lock.
	Delivery func(scope arns.Scope, version uint32, now clustertime.Time, payload []byte) sns.DeliverToTargets
}

// Definition specifies when a timer fires, and with what payload.
type Definition struct {
	Rule             bool   // true for a scheduled rule, false for a schedule
	ARN              string // ARN of the rule or schedule
	Expression, Zone string
	Start, End       clustertime.Time // start and end dates; 0 if unset
	Input            string           // if empty, the payload is a Scheduled Event
	// If Source is set, the payload is an event for a bus, with Input as its detail.
	DetailType, Source string
	// If Universal is set, it is the ARN of a universal target's queue or topic, and Input is the request.
	Universal string
}

// Action is what a Firing does to its timer. The numeric values are persisted.
type Action uint8

// The actions of a Firing. Unreadable, Invalid and Throttled postpone the timer until RetryTime.
const (
	Deliver    Action = iota // deliver the payload, and advance to Next
	Reschedule               // advance to Next without delivering, because nothing occurs at Due
	Unreadable               // the leader cannot read the definition
	Invalid                  // the leader cannot evaluate the definition, for example its time zone
	Throttled                // a destination is full, so the payload is not written to the log
)

// ThrottledVersion is the state version that introduces the action Throttled.
const ThrottledVersion = 6

// Firing is the worker's decision about what to do with a timer that has reached its wake time.
type Firing struct {
	ID       fsm.ResourceID
	Revision uint64
	Due      clustertime.Time
	Action   Action
	Next     clustertime.Time // the new due time, or clustertime.Never if no occurrence is left
	Missed   uint64           // number of later occurrences that were also due and are skipped
}

// Batch is the content of a command that fires timers. The command carries one body for each Deliver firing.
type Batch struct{ Firings []Firing }

// MaxBatch is the largest number of firings in a Batch.
const MaxBatch = 256

// Bodies returns the number of payload bodies that the batch's command carries.
func (b Batch) Bodies() (n int) {
	for _, f := range b.Firings {
		if f.Action == Deliver {
			n++
		}
	}
	return n
}

// Since returns the minimum state version that can apply the batch, or 0 if every version can.
func (b Batch) Since() uint32 {
	for _, f := range b.Firings {
		if f.Action == Throttled {
			return ThrottledVersion
		}
	}
	return 0
}

// All yields each firing with its payload, which is nil unless the action is Deliver.
func (b Batch) All(bodies [][]byte) iter.Seq2[Firing, []byte] {
	return func(yield func(Firing, []byte) bool) {
		rest := bodies
		for _, f := range b.Firings {
			var payload []byte
			if f.Action == Deliver {
				payload, rest = rest[0], rest[1:]
			}
			if !yield(f, payload) {
				return
			}
		}
	}
}

// BatchFields encodes or decodes a Batch.
func BatchFields(f *fields.Walk, b Batch) Batch {
	return Batch{fields.List(f, b.Firings, MaxBatch, firingFields)}
}

func firingFields(f *fields.Walk, v Firing) Firing {
	return Firing{
		ID:       fsm.ResourceID{Type: fsm.ResourceType(f.Byte(byte(v.ID.Type))), Account: f.Text(v.ID.Account), Name: f.Text(v.ID.Name)},
		Revision: f.U64(v.Revision),
		Due:      v.Due.Walk(f),
		Action:   fields.UpTo(f, v.Action, Throttled),
		Next:     fields.UpTo(f, v.Next, clustertime.Never),
		Missed:   f.U64(v.Missed),
	}
}

// LacksCapacity reports whether sns.DeliverToTargets delivered nothing because a destination is full,
// so that the timer must be postponed.
func LacksCapacity(err error) bool {
	e, ok := errors.AsType[*sns.Error](err)
	return ok && (e.Code == sns.Throttling || e.Code == sns.OverLimit)
}

// RetryTime returns the wake time of a timer that could not be fired at now. The delay grows with
// how late the timer is, which gives exponential backoff without a count of attempts.
func RetryTime(due, now clustertime.Time) clustertime.Time {
	return min(max(now+(now-due)/4, now.Add(time.Second)), now.Add(5*time.Minute))
}
