package sqs

import (
	"math"
	"time"

	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/pure/schedule"
)

// maxSteps limits the work of one command. A step changes one message, or any number of messages at the head of one
// list. Remaining work is left for the next receive or tick.
const maxSteps = 1000

// State holds all queues of one Raft group. It is not safe for concurrent use, except that methods documented as
// read-only may run concurrently with each other.
type State struct {
	now             Time   // time of the latest command
	rules           Rules  // rules of the latest command; zero until the first command after New or Thaw
	version         uint32 // state version of the latest command; zero until the first command after New or Thaw
	lastIncarnation uint64
	queues          map[QueueKey]*queue
	directory       []*queue          // all queues, sorted by key
	links           []link            // pairs of dead-letter queue and source queue, sorted by target and then source
	reserved        []reservation     // names of recently deleted queues, sorted by the time at which they can be reused
	reservedUntil   map[QueueKey]Time // index of reserved by queue key
	schedule        schedule.Schedule[*queue]
	recent          recentSends
	usage           usage.Ledger // derived from the queues, so not stored in snapshots
	moving          []*queue     // queues with an active move task, sorted by key
	working         QueueKey     // queue that Tick is processing, to identify it after a panic
	steps           steps        // work budget of each command; maxSteps except in tests

	deletedWithQueues uint64 // total number of messages removed by deleting their queues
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

// Apply executes one command. An error is part of the replicated outcome, just like a result. A command that fails
// changes nothing that a client can observe.
func (s *State) Apply(at Moment, c Command) (Result, []Event, *Error) {
	s.setTime(&at)
	s.observeTarget(c)
	result, events, err := c.apply(s, at)
	if q := s.queues[c.Target()]; q != nil {
		s.recount(q)
	}
	return result, events, err
}

// setTime records the time, rules and version of a command. It never lets time decrease, because lists rely on that.
func (s *State) setTime(at *Moment) {
	s.now = max(s.now, at.Now)
	at.Now = s.now
	s.rules = at.Rules
	s.version = at.Version
}

// ChangeRules switches from the rules in before to at.Rules. It returns an event for each queue that is no longer at
// its in-flight limit as a result.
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

// HasQueues reports whether any queue exists. It is read-only.
func (s *State) HasQueues() bool { return len(s.directory) > 0 }

// QueueCount returns the number of queues. It is read-only.
func (s *State) QueueCount() int { return len(s.directory) }

// Has reports whether the queue exists. It is read-only.
func (s *State) Has(key QueueKey) bool { return s.queues[key] != nil }

// Available returns the number of messages that can be received at now, up to limit. For a FIFO queue it counts groups
// instead. It returns 0 if the queue does not exist, is paused or is at its in-flight limit. An actual receive may
// return fewer, if it reaches the in-flight limit, dead-letters messages or parks groups. Available is read-only.
func (s *State) Available(key QueueKey, now Time, limit int) int {
	q := s.queues[key]
	if q == nil || q.damaged || q.settings.pauseEnd(now) != 0 {
		return 0
	}
	return q.available(now, limit, q.inFlightLimit(s.rules))
}

// ReceiveStatus holds the queue state that a consumer running inside the broker needs.
type ReceiveStatus struct {
	Available         int // result of State.Available with no limit
	InFlight          int // number of in-flight messages, as reported by GetQueueAttributes
	VisibilityTimeout time.Duration
}

// ReceiveStatus returns a queue's status, or false if the queue does not exist or is damaged. It is read-only.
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

// NextAvailable returns the earliest time after now at which an in-flight or delayed message becomes available. For a
// queue at its in-flight limit, that is when capacity frees up, and for a paused queue, when the pause ends. It is
// read-only.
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

// WaitTime returns the queue's ReceiveMessageWaitTimeSeconds. It returns false if the queue does not exist or is
// damaged, in which case a receive fails instead of waiting. It is read-only.
func (s *State) WaitTime(key QueueKey) (time.Duration, bool) {
	q := s.queues[key]
	if q == nil || q.damaged {
		return 0, false
	}
	return time.Duration(q.settings.wait) * time.Second, true
}

// SkipIdentifiers advances the incarnation counter and every queue's sequence number by gap. Existing queues and
// messages keep their numbers. It ignores the step budget, so use it only while restoring a state.
func (s *State) SkipIdentifiers(gap uint64) {
	s.lastIncarnation += gap
	for _, q := range s.directory {
		q.lastSequence += gap
	}
}
