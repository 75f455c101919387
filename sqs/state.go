package sqs

import (
	"math"
	"time"

	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/pure/schedule"
)

// maxSteps is how much work one command may do: a step is the change of one
// message, or of a list of them at its head. What is left over waits for the
// next receive or pulse.
const maxSteps = 1000

// State holds all queues of one raft group. It is not safe for concurrent use;
// but what its methods say to be reading may go on at the same time.
type State struct {
	now             Time   // of the latest command
	rules           Rules  // of the latest command; zero before the first, also after Thaw
	version         uint32 // likewise
	lastIncarnation uint64
	queues          map[QueueKey]*queue
	directory       []*queue          // the same, by key
	links           []link            // whose dead-letter queue is what, by target and source
	reserved        []reservation     // names of deleted queues, by the time when they are free
	reservedUntil   map[QueueKey]Time // the same
	schedule        schedule.Schedule[*queue]
	recent          recentSends
	usage           usage.Ledger // derived, so in no encoding
	moving          []*queue     // those with an active move task, by key
	working         QueueKey     // which Pulse is at
	steps           steps        // what one command may do: maxSteps, but in tests

	deletedWithQueues uint64 // messages
}

// New returns a State without queues.
func New() *State {
	return &State{
		queues:        make(map[QueueKey]*queue),
		reservedUntil: make(map[QueueKey]Time),
		schedule:      schedule.New(func(a, b *queue) int { return a.key.compare(b.key) }),
		steps:         maxSteps,
	}
}

// Apply executes one command. Its refusal is as much a part of the replicated
// outcome as its result; a command that is refused has changed nothing that a
// client could see.
func (s *State) Apply(at Moment, c Command) (Result, []Event, *Error) {
	s.setTime(&at)
	s.observeTarget(c)
	result, events, err := c.apply(s, at)
	if q := s.queues[c.Target()]; q != nil {
		s.recount(q)
	}
	return result, events, err
}

// setTime keeps time from going back, on which the order of every list depends.
func (s *State) setTime(at *Moment) {
	s.now = max(s.now, at.Now)
	at.Now = s.now
	s.rules = at.Rules
	s.version = at.Version
}

// ChangeRules makes the rules of at those in force, instead of before, and returns
// an event for every queue that no longer has the maximum in flight.
func (s *State) ChangeRules(at Moment, before Rules) []Event {
	s.setTime(&at)
	old := at
	old.Rules = before
	var events []Event
	for _, q := range s.directory {
		if !q.damaged && q.full(old) && !q.full(at) {
			events = append(events, Event{Kind: MessagesAvailable, Queue: q.key})
		}
	}
	return events
}

// HasQueues reports whether there is any queue. It only reads.
func (s *State) HasQueues() bool { return len(s.directory) > 0 }

// QueueCount is the number of queues. It only reads.
func (s *State) QueueCount() int { return len(s.directory) }

// Has reports whether there is a queue of that key. It only reads.
func (s *State) Has(key QueueKey) bool { return s.queues[key] != nil }

// Available counts the messages that a receive at now would find, at most limit,
// and of a FIFO queue the groups in place of the messages; 0 when there is no such
// queue, or when it is paused or has the maximum in flight. A receive finds fewer when
// there is not room for all of them in flight, when it moves some to a dead-letter
// queue, or when it parks groups. It only reads.
func (s *State) Available(key QueueKey, now Time, limit int) int {
	q := s.queues[key]
	if q == nil || q.damaged || q.settings.pauseEnd(now) != 0 {
		return 0
	}
	return q.available(now, limit, q.inFlightLimit(s.rules))
}

// ReceiveStatus is what a consumer in the broker needs to know of a queue.
type ReceiveStatus struct {
	Available         int // as State.Available, without a limit
	InFlight          int // as in GetQueueAttributesResult
	VisibilityTimeout time.Duration
}

// ReceiveStatus returns false if the queue does not exist or is damaged. It only reads.
func (s *State) ReceiveStatus(key QueueKey, now Time) (ReceiveStatus, bool) {
	q := s.queues[key]
	if q == nil || q.damaged {
		return ReceiveStatus{}, false
	}
	return ReceiveStatus{
		Available:         s.Available(key, now, math.MaxInt),
		InFlight:          q.counts(max(now, s.now)).inFlight,
		VisibilityTimeout: time.Duration(q.settings.visibility) * time.Second,
	}, true
}

// NextAvailable returns the earliest time after now at which a message that is
// hidden or delayed becomes available; of a queue that has the maximum in flight,
// when there is room for one; of a paused queue, when the pause ends. It only reads.
func (s *State) NextAvailable(key QueueKey, now Time) (Time, bool) {
	q := s.queues[key]
	if q == nil || q.damaged {
		return 0, false
	}
	if end := q.settings.pauseEnd(now); end != 0 {
		return known(end)
	}
	return known(q.wake(now, q.inFlightLimit(s.rules)))
}

// WaitTime returns the queue's ReceiveMessageWaitTimeSeconds; false when there
// is nothing to wait for, because there is no such queue or it is damaged: a
// receive answers with the error then. It only reads.
func (s *State) WaitTime(key QueueKey) (time.Duration, bool) {
	q := s.queues[key]
	if q == nil || q.damaged {
		return 0, false
	}
	return time.Duration(q.settings.wait) * time.Second, true
}

// SkipIdentifiers advances the incarnation counter and the sequence number of every queue by
// gap. Existing queues and messages keep their numbers. The work is not bounded: it is for a
// state that is being restored.
func (s *State) SkipIdentifiers(gap uint64) {
	s.lastIncarnation += gap
	for _, q := range s.directory {
		q.lastSequence += gap
	}
}
