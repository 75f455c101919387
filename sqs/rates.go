package sqs

import (
	"time"

	"holdfast.internal/pure/fields"
)

const (
	// ratePeriod is the sampling interval in cluster time. Rates are averaged over the current and previous periods.
	ratePeriod = Time(30 * 1000)
	// longestDrain is the largest estimate that TimeToDrain returns. A slower queue is reported as not draining.
	longestDrain = 365 * 24 * time.Hour
)

// Rates holds a queue's message counts over a recent time window.
type Rates struct {
	Over                    time.Duration // length of the window: 30 to 60 seconds, or as little as one second for a new queue
	Sent, Received, Deleted int64
	// Growth is the change in the number of stored messages, including moves and expiry but excluding purges. It is
	// negative while the queue drains.
	Growth int64
}

// TimeToDrain estimates the time until the queue is empty at its current rates. It returns false if it is not draining.
func (c *QueueCensus) TimeToDrain() (time.Duration, bool) {
	messages, rates := int64(c.Visible+c.InFlight+c.Delayed), c.Activity.Rates
	if messages == 0 || rates.Growth >= 0 {
		return 0, messages == 0
	}
	ms := messages * rates.Over.Milliseconds() / -rates.Growth
	if ms > longestDrain.Milliseconds() {
		return 0, false
	}
	return time.Duration(ms) * time.Millisecond, true
}

// reading is a sample of a queue's counters and message count.
type reading struct{ sent, received, deleted, held uint64 }

func (q *queue) reading() reading {
	return reading{sent: q.counters.Sent, received: q.counters.Received, deleted: q.counters.Deleted, held: uint64(q.held())}
}

// meter holds the readings taken at the start of the previous and the current ratePeriod.
type meter struct{ older, newer reading }

// advance updates the meter for the interval between from and to, during which the reading was constantly r.
func (m *meter) advance(from, to Time, r reading) {
	switch periods := to/ratePeriod - from/ratePeriod; {
	case periods == 1:
		m.older, m.newer = m.newer, r
	case periods > 1:
		m.older, m.newer = r, r
	}
}

// rates returns the rates of q at now. since is the time at which the meter started.
func (m *meter) rates(q *queue, since, now Time) Rates {
	start := max(since, (now/ratePeriod-1)*ratePeriod)
	first, last := m.older, q.reading()
	if q.purgedAt >= start {
		first.held = 0
	}
	return Rates{
		Over:     max(now.Sub(start), time.Second),
		Sent:     int64(last.sent - first.sent),
		Received: int64(last.received - first.received),
		Deleted:  int64(last.deleted - first.deleted),
		Growth:   int64(last.held) - int64(first.held),
	}
}

func readingFields(f *fields.Walk, r reading) reading {
	return reading{sent: f.U64(r.sent), received: f.U64(r.received), deleted: f.U64(r.deleted), held: f.U64(r.held)}
}
