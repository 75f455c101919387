// Package timer is the pure interface between a service that owns timers, such as schedules or
// scheduled rules, and the leader worker that fires them (package timerworker).
//
// A state machine cannot evaluate a calendar, because time zone data differs between nodes. So the
// worker proposes each firing with its payload and the next due time, and the owner delivers and
// advances in one entry. It ignores a firing whose revision or due time is no longer the timer's,
// which makes a firing idempotent.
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

// Owner is an fsm.State that has timers. Its methods must change nothing.
//
// Each timer has a wake time, which is its due time unless it was postponed to a RetryTime.
type Owner interface {
	// NextTimer returns the earliest wake time, or clustertime.Never.
	NextTimer() clustertime.Time
	// DueTimers yields the timers whose wake time is not after now, in the order in which to fire them.
	DueTimers(now clustertime.Time) iter.Seq[Timer]
	// FireCommand returns the command that applies a batch. It is called without the state's lock.
	// The command must change the wake time of each timer whose firing is current. To bound its work,
	// it may ignore the end of the batch, which is then proposed again.
	FireCommand(Batch) any
}

// Timer is an enabled timer.
type Timer struct {
	ID       fsm.ResourceID
	Revision uint64 // changes with the definition, and is not reused if the timer is created again
	// Due is a lower bound: the next occurrence is the first at or after it. So a state machine can
	// start a timer by setting it to the current time.
	Due clustertime.Time
	// Earliest, unless it is 0, replaces that bound for cron(). Due may have been computed with other
	// zone data than the leader's, by which an occurrence from Earliest on has not fired yet.
	Earliest clustertime.Time

	Stored bool // whether Define needs the stored body with the number Body
	Body   uint64
	// Define returns the definition. It is called without the state's lock.
	Define func(stored []byte) (Definition, error)
	// Delivery returns the command that would deliver a payload, so that the worker can check for
	// capacity first. It is called without the state's lock.
	Delivery func(scope arns.Scope, now clustertime.Time, payload []byte) sns.DeliverToTargets
}

// Definition says when a timer fires, and with what payload.
type Definition struct {
	Rule             bool   // a scheduled rule, not a schedule
	ARN              string // of the rule or schedule
	Expression, Zone string
	Start, End       clustertime.Time // 0 if there is none
	Input            string           // if empty, the payload is a Scheduled Event
	// If Source is set, the payload is an event for a bus, with Input as its detail.
	DetailType, Source string
}

// Action is what a Firing does. Its values are stored.
type Action uint8

// The actions. The last three postpone the timer to its RetryTime.
const (
	Deliver    Action = iota // deliver the payload, and advance to Next
	Reschedule               // advance to Next; there is no occurrence at Due
	Unreadable               // the leader cannot read the definition
	Invalid                  // the leader cannot evaluate the definition, for example its time zone
	Throttled                // a destination is full, so the payload is not written to the log
)

// ThrottledVersion is the state version that introduces the action Throttled.
const ThrottledVersion = 6

// Firing is the worker's decision about a timer whose wake time has come.
type Firing struct {
	ID       fsm.ResourceID
	Revision uint64
	Due      clustertime.Time
	Action   Action
	Next     clustertime.Time // the new due time, or clustertime.Never if no occurrence is left
	Missed   uint64           // later occurrences that were also due, and are not delivered
}

// Batch is the content of a command that fires timers. One body travels with each Deliver.
type Batch struct{ Firings []Firing }

// MaxBatch is the largest number of firings in a Batch.
const MaxBatch = 256

// Bodies returns the number of bodies that travel with the batch.
func (b Batch) Bodies() (n int) {
	for _, f := range b.Firings {
		if f.Action == Deliver {
			n++
		}
	}
	return n
}

// Since returns the state version that the batch needs, or 0 if any will do.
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

// BatchFields is the codec of a Batch.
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
