package sqs

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"holdfast.internal/pure/schedule"
)

// queue is one SQS queue, with its metadata, messages and move tasks.
type queue struct {
	header
	schedule.Slot
	messageStore
	tasks   *moveTasks // move tasks with this queue as their source; nil if there never were any
	charged charge
}

// header is the metadata of a queue. A shallow copy is a valid snapshot, because the data that it refers to is replaced
// rather than modified. The exception is activity, which must be cloned.
type header struct {
	key          QueueKey
	incarnation  uint64
	createdAt    Time
	modifiedAt   Time
	purgedAt     Time // time of the last purge; 0 if never purged
	lastSequence uint64
	counters     Counters
	activity     *activity // nil until the queue is used
	settings     settings
	tags         []Tag // sorted by key
	damaged      bool
}

// Counters holds the cumulative statistics of a queue since its creation.
type Counters struct {
	Sent      uint64 // messages added by SendMessage and SendMessageBatch; dead-letter moves are not sends
	SentBytes uint64 // total size of the sent messages, as counted for MaximumMessageSize
	Received  uint64 // messages delivered by receives, including redeliveries
	Deleted   uint64 // successful deletes, including repeated ones; excludes expiry and purges
	Moved     uint64 // messages moved from this queue to its dead-letter queue
	Stranded  uint64 // messages delivered again because the dead-letter queue was missing
	// Deduplicated counts duplicate sends to a FIFO queue and retried sends to a standard queue. Sent excludes them.
	Deduplicated uint64
	// Lost counts the messages that were dropped because their content was corrupt on every node.
	Lost uint64
	// Expired and Purged count the messages removed by the retention period and by purges.
	Expired, Purged uint64
}

// all returns the counters that exist in every state version, in snapshot order.
func (c *Counters) all() [8]*uint64 {
	return [...]*uint64{
		&c.Sent, &c.SentBytes, &c.Received, &c.Deleted, &c.Moved, &c.Stranded, &c.Deduplicated, &c.Lost,
	}
}

// compare orders keys by account, then by name.
func (k QueueKey) compare(l QueueKey) int {
	return cmp.Or(strings.Compare(k.Account, l.Account), strings.Compare(k.Name, l.Name))
}

// found returns the queue with the given key, even if it is damaged, or an error if it does not exist.
func (s *State) found(key QueueKey) (*queue, *Error) {
	q := s.queues[key]
	if q == nil {
		return nil, NoSuchQueue()
	}
	return q, nil
}

// sound returns the queue with the given key, or an error if it does not exist or is damaged.
func (s *State) sound(key QueueKey) (*queue, *Error) {
	q, err := s.found(key)
	if err == nil && q.damaged {
		return nil, damagedQueue()
	}
	return q, err
}

// place returns the index in s.directory at which the queue is, or would be inserted.
func (s *State) place(key QueueKey) int {
	i, _ := slices.BinarySearchFunc(s.directory, key, func(q *queue, k QueueKey) int { return q.key.compare(k) })
	return i
}

// insert adds a queue to all of the State's indexes.
func (s *State) insert(q *queue) {
	s.queues[q.key] = q
	s.directory = slices.Insert(s.directory, s.place(q.key), q)
	s.link(q)
	s.recount(q)
}

// roomEvent returns a MessagesAvailable event if its argument is true. Callers pass true when the queue has dropped
// below its in-flight limit or a FIFO group has become available.
func (q *queue) roomEvent(full bool) []Event {
	if !full {
		return nil
	}
	return []Event{{Kind: MessagesAvailable, Queue: q.key}}
}

// timeout returns d, or the queue's setting in seconds if d is QueueDefault.
func timeout(d time.Duration, seconds int32) time.Duration {
	if d == QueueDefault {
		return time.Duration(seconds) * time.Second
	}
	return d
}

// inFlightLimit returns the lower of the queue's and the cluster's in-flight limits. 0 means unlimited.
func (q *header) inFlightLimit(rules Rules) int {
	own := int(q.settings.inFlight)
	if own == 0 || rules.InFlightLimit == 0 {
		return max(own, rules.InFlightLimit)
	}
	return min(own, rules.InFlightLimit)
}

// full reports whether the queue has reached its in-flight limit.
func (q *queue) full(at Moment) bool { return q.atLimit(at.Now, q.inFlightLimit(at.Rules)) }

func (q *standardQueue) atLimit(now Time, limit int) bool {
	return limit > 0 && q.messages.deadlines.count >= limit && q.counts(now).inFlight >= limit
}

func (q *fifoQueue) atLimit(now Time, limit int) bool {
	return limit > 0 && q.fifo.deadlines.count >= limit && q.fifo.counts(now, q.cutoff(now), q.delayWindow()).inFlight >= limit
}
