package sqs

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"holdfast.internal/pure/schedule"
)

// queue is a queue and all that is in it.
type queue struct {
	header
	schedule.Slot
	messageStore
	tasks   *moveTasks // that move messages from here; nil if there were none
	charged charge
}

// header is what a queue is without its messages. A copy of it stays good: what
// it refers to is replaced, never changed, but for the activity.
type header struct {
	key          QueueKey
	incarnation  uint64
	createdAt    Time
	modifiedAt   Time
	purgedAt     Time // 0: never
	lastSequence uint64
	counters     Counters
	activity     *activity // nil until the queue is used
	settings     settings
	tags         []Tag // sorted by key
	damaged      bool
}

// Counters count what has happened to a queue since it was made.
type Counters struct {
	Sent      uint64 // messages added by SendMessage and SendMessageBatch; dead-letter moves are not sends
	SentBytes uint64 // what those messages counted against MaximumMessageSize
	Received  uint64 // deliveries
	Deleted   uint64 // successful deletes, also repeated ones; neither expiry nor purge
	Moved     uint64 // messages that went from here to the dead-letter queue
	Stranded  uint64 // deliveries instead of such a move, for want of a dead-letter queue
	// Deduplicated counts the sends that were duplicates in a FIFO queue, or
	// repeated attempts in a standard one; Sent does not count them.
	Deduplicated uint64
	// Lost counts the messages that were given up because their content is damaged
	// on every node.
	Lost uint64
	// Expired and Purged count the messages that retention and purges took.
	Expired, Purged uint64
}

// all are the counters of every state version, in the order of their encoding.
func (c *Counters) all() [8]*uint64 {
	return [...]*uint64{
		&c.Sent, &c.SentBytes, &c.Received, &c.Deleted, &c.Moved, &c.Stranded, &c.Deduplicated, &c.Lost,
	}
}

// compare orders keys by account, then by name.
func (k QueueKey) compare(l QueueKey) int {
	return cmp.Or(strings.Compare(k.Account, l.Account), strings.Compare(k.Name, l.Name))
}

// found returns a queue that may be damaged.
func (s *State) found(key QueueKey) (*queue, *Error) {
	q := s.queues[key]
	if q == nil {
		return nil, NoSuchQueue()
	}
	return q, nil
}

// sound returns a queue that is not damaged.
func (s *State) sound(key QueueKey) (*queue, *Error) {
	q, err := s.found(key)
	if err == nil && q.damaged {
		return nil, damagedQueue()
	}
	return q, err
}

// place returns where in the directory the queue is or would be.
func (s *State) place(key QueueKey) int {
	i, _ := slices.BinarySearchFunc(s.directory, key, func(q *queue, k QueueKey) int { return q.key.compare(k) })
	return i
}

// insert adds a queue to all that lists queues.
func (s *State) insert(q *queue) {
	s.queues[q.key] = q
	s.directory = slices.Insert(s.directory, s.place(q.key), q)
	s.link(q)
	s.recount(q)
}

// roomEvent is the event of a queue that had the maximum in flight before
// something left it, or in which a group has become free.
func (q *queue) roomEvent(full bool) []Event {
	if !full {
		return nil
	}
	return []Event{{Kind: MessagesAvailable, Queue: q.key}}
}

// timeout resolves QueueDefault.
func timeout(d time.Duration, seconds int32) time.Duration {
	if d == QueueDefault {
		return time.Duration(seconds) * time.Second
	}
	return d
}

// inFlightLimit is how many messages the queue may have in flight: its own limit or the
// cluster's, whichever is lower; 0 is no limit.
func (q *header) inFlightLimit(rules Rules) int {
	own := int(q.settings.inFlight)
	if own == 0 || rules.InFlightLimit == 0 {
		return max(own, rules.InFlightLimit)
	}
	return min(own, rules.InFlightLimit)
}

// full reports whether the queue has the maximum of messages in flight.
func (q *queue) full(at Moment) bool { return q.atLimit(at.Now, q.inFlightLimit(at.Rules)) }

func (q *standardQueue) atLimit(now Time, limit int) bool {
	return limit > 0 && q.messages.deadlines.count >= limit && q.counts(now).inFlight >= limit
}

func (q *fifoQueue) atLimit(now Time, limit int) bool {
	return limit > 0 && q.fifo.deadlines.count >= limit && q.fifo.counts(now, q.cutoff(now), q.delayWindow()).inFlight >= limit
}
