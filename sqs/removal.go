package sqs

import "time"

// removalsVersion is the state version from which removals are counted.
const removalsVersion = 4

// RemovalCause is the reason why messages were removed without a consumer deleting them.
type RemovalCause uint8

// The causes of a Removal.
const (
	ByRetention RemovalCause = iota + 1
	ByPurge
	ByQueueDeletion
)

// Removal summarizes the messages that one command removed from a queue. It does not list them, because one step can
// remove millions.
type Removal struct {
	Cause     RemovalCause
	Count     uint64
	OldestAge time.Duration // age of the oldest removed message, measured from its enqueue time
	SentUpTo  Time          // no message enqueued at or before this time will be delivered again
}

// dropped tallies expired messages while they are dropped.
type dropped struct {
	count  uint64
	oldest Time // enqueue time of the oldest dropped message
}

func (d *dropped) add(count uint64, oldest Time) {
	if d.count == 0 || oldest < d.oldest {
		d.oldest = oldest
	}
	d.count += count
}

// noteExpired adds d to the Expired counter and returns its event. d must come from the current retention period.
func (q *queue) noteExpired(at Moment, d dropped) []Event {
	if d.count == 0 {
		return nil
	}
	if at.Version >= removalsVersion {
		q.counters.Expired += d.count
	}
	r := Removal{Cause: ByRetention, Count: d.count, OldestAge: at.Now.Sub(d.oldest), SentUpTo: q.cutoff(at.Now)}
	return []Event{{Kind: MessagesRemoved, Queue: q.key, Removal: &r}}
}

// noteAllRemoved adds the queue's message count to counter and returns the event. Call it just before removing all
// messages. The count includes expired messages that no tick has dropped yet.
func (q *queue) noteAllRemoved(at Moment, cause RemovalCause, counter *uint64) Event {
	r := Removal{Cause: cause, Count: uint64(q.held()), SentUpTo: at.Now}
	if r.Count > 0 {
		r.OldestAge = at.Now.Sub(q.oldest())
	}
	if at.Version >= removalsVersion {
		*counter += r.Count
	}
	return Event{Kind: MessagesRemoved, Queue: q.key, Removal: &r}
}
