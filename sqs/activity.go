package sqs

import (
	"slices"

	"holdfast.internal/pure/fields"
)

// activityVersion is the state version from which queues record their activity.
const activityVersion = 4

// Activity holds the usage statistics that cannot be derived from a queue's messages. It is zero until the queue is
// first used in state version 4 or later.
type Activity struct {
	Since         Time // when recording began
	LastReceiveAt Time // latest receive that delivered or dead-lettered a message; 0: none
	// LapsedLeases counts the visibility timeouts that expired before the message was deleted. Setting the timeout to 0
	// does not count as an expiry.
	LapsedLeases uint64
	// OutdatedDeletes and OutdatedChanges count deletes and visibility changes with a stale receipt handle: the message
	// still exists, but its visibility timeout expired or it was received again. A standard queue executes such
	// requests, and a FIFO queue rejects them.
	OutdatedDeletes, OutdatedChanges uint64

	Processing ProcessingTime
	Rates      Rates
}

// activity is the recorded state behind a queue's Activity. No command's outcome depends on it. Its note methods do
// nothing on a nil receiver.
type activity struct {
	since           Time
	observedAt      Time // time up to which expiredTimeouts and meter are current
	lastReceiveAt   Time
	expiredTimeouts uint64
	outdatedDeletes uint64
	outdatedChanges uint64
	meter           meter
	processing      histogram
}

// observeTarget calls observe on the command's queue, unless the command is a read.
func (s *State) observeTarget(c Command) {
	if _, reads := c.(Read); reads {
		return
	}
	if q := s.queues[c.Target()]; q != nil {
		s.observe(q)
	}
}

// observe brings a queue's activity up to the current time. Call it before changing the queue's messages, because it
// assumes that they have not changed since activity.observedAt.
func (s *State) observe(q *queue) {
	switch {
	case s.version < activityVersion:
	case q.activity == nil:
		first := q.reading()
		q.activity = &activity{since: s.now, observedAt: s.now, meter: meter{older: first, newer: first}}
	case q.activity.observedAt < s.now:
		q.activity.advance(q, s.now)
	}
}

// advance accounts for the interval from a.observedAt to now, during which q did not change.
func (a *activity) advance(q *queue, now Time) {
	a.expiredTimeouts += uint64(q.timeoutsEnding(a.observedAt, now))
	a.meter.advance(a.observedAt, now, q.reading())
	a.observedAt = now
}

func (q *standardQueue) timeoutsEnding(after, until Time) int {
	return q.messages.deadlines.between(after, until, q.messages.byDeadline)
}

func (q *fifoQueue) timeoutsEnding(after, until Time) int {
	return q.fifo.deadlines.between(after, until, q.fifo.byDeadline)
}

func (a *activity) noteReceive(now Time) {
	if a != nil {
		a.lastReceiveAt = now
	}
}

// noteDelete records the processing time of every delete, even if it is rejected or its message is gone, because such
// deletes come from the slowest consumers.
func (a *activity) noteDelete(now Time, receipt Receipt, outdated bool) {
	if a == nil {
		return
	}
	a.processing.add(now, now-receipt.ReceivedAt)
	if outdated {
		a.outdatedDeletes++
	}
}

func (a *activity) noteChange(outdated bool) {
	if a != nil && outdated {
		a.outdatedChanges++
	}
}

// outdates reports whether a receipt is stale, because its visibility timeout expired or the message was received
// again.
func (r *records) outdates(slot uint32, receipt Receipt, now Time) bool {
	return r.at(slot).visibleAt <= now || r.receiveNumber(slot) != receipt.ReceiveNumber
}

// activityAt returns the queue's Activity as of now, without modifying the queue.
func (q *queue) activityAt(now Time) Activity {
	if q.activity == nil {
		return Activity{}
	}
	a := *q.activity
	now = max(now, a.observedAt)
	a.advance(q, now)
	return Activity{
		Since:           a.since,
		LastReceiveAt:   a.lastReceiveAt,
		LapsedLeases:    a.expiredTimeouts,
		OutdatedDeletes: a.outdatedDeletes,
		OutdatedChanges: a.outdatedChanges,
		Processing:      a.processing.summary(),
		Rates:           a.meter.rates(q, a.since, now),
	}
}

// clone returns a deep copy.
func (a *activity) clone() *activity {
	if a == nil {
		return nil
	}
	c := *a
	c.processing.buckets = slices.Clone(a.processing.buckets)
	return &c
}

func (w *queueWalk) activity(f *fields.Walk, a activity) activity {
	a.since = fields.UpTo(f, a.since, w.now)
	a.observedAt = fields.Rise(f, a.observedAt, a.since, w.now)
	a.lastReceiveAt = fields.UpTo(f, a.lastReceiveAt, w.now)
	a.expiredTimeouts = f.U64(a.expiredTimeouts)
	a.outdatedDeletes = f.U64(a.outdatedDeletes)
	a.outdatedChanges = f.U64(a.outdatedChanges)
	a.meter = meter{older: readingFields(f, a.meter.older), newer: readingFields(f, a.meter.newer)}
	a.processing = histogramFields(f, a.processing)
	return a
}
