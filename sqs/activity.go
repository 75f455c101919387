package sqs

import (
	"slices"

	"holdfast.internal/pure/fields"
)

// activityVersion is the state version from which queues record their activity.
const activityVersion = 4

// Activity is how a queue is used, as far as its messages do not tell. It is zero until
// the queue is first used in state version 4.
type Activity struct {
	Since         Time // of that first use
	LastReceiveAt Time // of the latest receive that delivered or dead-lettered a message; 0: none
	// LapsedLeases counts the visibility timeouts that ran out before a delete. To release
	// a message, by a timeout of 0, is not to let its lease run out.
	LapsedLeases uint64
	// OutdatedDeletes and OutdatedChanges count the uses of a handle whose lease is over or
	// whose message was received again, while the message is there. A standard queue obeys
	// them, a FIFO queue refuses them.
	OutdatedDeletes, OutdatedChanges uint64

	Processing ProcessingTime
	Rates      Rates
}

// activity is what a queue keeps for its Activity. No command's outcome depends on it.
// Notes to a nil activity are dropped.
type activity struct {
	since           Time
	observedAt      Time // expiredTimeouts and the meter are up to date until then
	lastReceiveAt   Time
	expiredTimeouts uint64
	outdatedDeletes uint64
	outdatedChanges uint64
	meter           meter
	processing      histogram
}

// observeTarget is observe for the queue that a command may change.
func (s *State) observeTarget(c Command) {
	if _, reads := c.(Read); reads {
		return
	}
	if q := s.queues[c.Target()]; q != nil {
		s.observe(q)
	}
}

// observe brings the activity of a queue up to the present. It must be called before the
// messages of the queue change: it relies on their being as the latest change left them.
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

// advance accounts for the time until now, in which nothing was done to q.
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

// noteDelete takes note of every delete, also of a refused one and of one whose message is
// gone: those come from the consumers that take longest.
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

// outdates reports whether the lease that a receipt of the record stands for is over.
func (r *records) outdates(slot uint32, receipt Receipt, now Time) bool {
	return r.at(slot).visibleAt <= now || r.receiveNumber(slot) != receipt.ReceiveNumber
}

// activityAt only reads.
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

// clone returns a copy that shares nothing.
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
