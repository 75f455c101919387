package sns

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/internal/pure/share"
)

// DeadLetters gives a redrive access to dead-letter queues. Its methods take effect in the log entry being applied.
type DeadLetters interface {
	// Last returns the sequence number of a queue's newest message, or false if the queue is missing or out of the
	// topic's reach (another region, for example).
	Last(topic TopicKey, queue QueueARN) (sequence uint64, ok bool)
	// List returns up to limit messages after the given sequence number, and the sequence number after which to
	// continue.
	List(queue QueueARN, after uint64, limit int) (letters []DeadLetter, next uint64)
	// Take removes a message. It returns false if it cannot, for example while the message is in flight.
	Take(queue QueueARN, l DeadLetter) bool
	// Admits returns the outcome that Outlet.Deliver would return for a copy from the topic, without delivering one.
	Admits(topic TopicKey, queue QueueARN) (outcome Outcome, steps int)
	// Move removes a message like Take, and adds it to another queue, which must have passed Admits.
	Move(from, to QueueARN, l DeadLetter) bool
}

// DeadLetter is a message in a dead-letter queue.
type DeadLetter struct {
	Sequence, Body uint64
	Subscription   SubscriptionID // zero if the message did not come from a topic
	Shape          Shape
	Note           string // see Copy.Note
}

// RedriveProgress describes the progress of a subscription's latest redrive.
type RedriveProgress struct {
	StartedAt Time // 0 if no redrive was ever started
	Running   bool
	Rate      int
	Moved     uint64
	Skipped   uint64 // the subscription's dead letters that had to remain in the queue
	Foreign   uint64 // messages in the queue that are not this subscription's dead letters
	Cancelled bool
	Failure   Outcome // why the redrive ended early; else 0
}

// redrive makes one pass over the messages that were in a dead-letter queue when the redrive started.
type redrive struct {
	RedriveProgress
	from         SubscriptionID // subscription whose dead letters are redriven
	queue        QueueARN
	cursor, last uint64 // sequence numbers of the last message processed, and of the last to process
	dueAt        Time   // when the next batch is due
}

const (
	maxRedrives  = 100         // concurrent redrives, divided among accounts as a share.Limit
	redriveTurn  = 100         // messages scanned per turn (batch)
	redriveTurns = 10          // turns per second of a rate-limited redrive
	redriveWait  = time.Second // retry delay when the destination has no capacity
)

// StartRedrive resends a subscription's dead letters to its endpoint, replacing any running redrive. Other messages
// stay in the dead-letter queue. AWS has no such action.
type StartRedrive struct {
	Subscription SubscriptionKey
	Rate         int // maximum messages per second; 0: no limit
	// Former, if set, is a deleted subscription whose dead letters are redriven instead. The caller must name it,
	// because a dead-letter queue may serve many topics, and only the stored body identifies a message's topic.
	Former SubscriptionID
}

// Target implements Command.
func (c StartRedrive) Target() TopicKey { return c.Subscription.Topic }

func (c StartRedrive) apply(s *State, at Moment) (Result, *Error) {
	t, sub, err := s.foundAny(c.Subscription)
	if err != nil {
		return nil, err
	}
	queue := sub.extra().redrive
	last, exists := at.DeadLetters.Last(t.key, queue)
	switch {
	case c.Rate < 0:
		return nil, Invalid(ReasonBadParameter, "Rate")
	case sub.protocol != SQS && !sub.protocol.called():
		return nil, Invalid(ReasonProtocolHasNoJobs, sub.protocol)
	case sub.pending():
		return nil, Invalid(ReasonRedrivePending)
	case c.Former != SubscriptionID{} && t.ids[c.Former] != nil:
		return nil, Invalid(ReasonRedriveFromLive)
	case !exists, queue.Account != t.key.Account && queue.Account != sub.owner: // other accounts let the topic send, but not remove messages
		return nil, Invalid(ReasonNoDeadLetterQueue)
	case share.Limit(maxRedrives).Free(at.Version, share.Count(s.redrives, func(o *Outbox) string { return o.topic.key.Account }), t.key.Account) == 0:
		return nil, Invalid(ReasonTooManyRedrives, maxRedrives)
	}
	o := t.openOutbox(sub.id)
	s.endRedrive(o, 0)
	o.redrive = redrive{
		RedriveProgress: RedriveProgress{StartedAt: s.now, Running: true, Rate: c.Rate},
		from:            cmp.Or(c.Former, sub.id), queue: queue, last: last, dueAt: s.now,
	}
	s.redrives = append(s.redrives, o)
	return Done{}, nil
}

// StopRedrive cancels a subscription's running redrive. AWS has no such action.
type StopRedrive struct{ Subscription SubscriptionKey }

// Target implements Command.
func (c StopRedrive) Target() TopicKey { return c.Subscription.Topic }

func (c StopRedrive) apply(s *State, _ Moment) (Result, *Error) {
	t, sub, err := s.foundAny(c.Subscription)
	if err != nil {
		return nil, err
	}
	o := t.outbox(sub.id)
	if o == nil || !o.redrive.Running {
		return nil, Invalid(ReasonNoRedrive)
	}
	s.endRedrive(o, 0)
	o.redrive.Cancelled = true
	s.releaseTarget(t, sub.id)
	return Done{}, nil
}

func (s *State) endRedrive(o *Outbox, failure Outcome) {
	if o.redrive.Running {
		o.redrive.Running, o.redrive.Failure = false, failure
		s.redrives = slices.DeleteFunc(s.redrives, func(other *Outbox) bool { return other == o })
	}
}

// nextRedrive returns the running redrive that is due first, and its due time, or nil and never. It considers the
// redrives of targets if ofTarget is set, and those of SNS subscriptions otherwise.
func (s *State) nextRedrive(ofTarget bool) (next *Outbox, due Time) {
	due = never
	for _, o := range s.redrives {
		if o.topic.isInternal() == ofTarget && (next == nil || cmp.Or(cmp.Compare(o.redrive.dueAt, due), o.key().Compare(next.key())) < 0) {
			next, due = o, o.redrive.dueAt
		}
	}
	return next, due
}

// runRedrives advances the redrives that are due, one batch at a time, until the step budget is used up.
func (s *State) runRedrives(at *Moment, left *int) {
	for *left > 0 {
		o, due := s.nextRedrive(false)
		if due > s.now {
			return
		}
		s.working = o.topic.key
		steps := s.runRedrive(at, o, func(l DeadLetter) letterResult {
			if s.redriveOne(at, o, l) {
				return letterMoved
			}
			return letterSkipped
		})
		spend(left, 1+steps)
	}
}

// letterResult is what a redrive did with a dead letter.
type letterResult uint8

const (
	letterMoved     letterResult = iota
	letterSkipped                // the dead letter stays in the queue
	letterPostponed              // the next batch starts with this dead letter
)

// runRedrive processes one batch of dead letters, and returns the steps spent.
func (s *State) runRedrive(at *Moment, o *Outbox, move func(DeadLetter) letterResult) (steps int) {
	r := &o.redrive
	room, steps, outcome := s.redriveRoom(at, o)
	switch {
	case outcome != Delivered:
		s.endRedrive(o, outcome)
		return steps
	case room <= 0:
		r.dueAt = s.now.Add(redriveWait)
		return steps
	case r.Rate > 0:
		room = min(room, max(1, r.Rate/redriveTurns))
	}
	letters, next := at.DeadLetters.List(r.queue, r.cursor, redriveTurn)
	moved := 0
	for _, l := range letters {
		if l.Sequence > r.last {
			break
		}
		if l.Subscription != r.from || l.Shape == Confirming {
			r.Foreign++
			continue
		}
		result := letterPostponed
		if moved < room {
			result = move(l)
		}
		if result == letterPostponed {
			next = l.Sequence - 1
			break
		}
		if result == letterMoved {
			moved++
		} else {
			r.Skipped++
		}
	}
	r.cursor, r.Moved, r.dueAt = next, r.Moved+uint64(moved), s.now
	if r.Rate > 0 {
		r.dueAt = s.now.WindowEnd(time.Duration(moved) * time.Second / time.Duration(r.Rate))
	}
	if r.cursor >= r.last {
		s.endRedrive(o, 0)
	}
	return steps + redriveTurn
}

// redriveRoom returns how many messages the subscription can accept now, leaving half of each limit for publishes. An
// outcome other than Delivered is the reason why the redrive must stop.
func (s *State) redriveRoom(at *Moment, o *Outbox) (room, steps int, outcome Outcome) {
	if last, ok := at.DeadLetters.Last(o.topic.key, o.redrive.queue); !ok || last < o.redrive.last {
		return 0, 0, QueueGone
	}
	switch sub := o.subscription(); {
	case sub.target() != nil && sub.more.redrive != o.redrive.queue: // a message that fails again must return to the same queue
		return 0, 0, QueueGone
	case sub.target() != nil && sub.protocol == SQS:
		return redriveTurn, 0, Delivered
	case sub.protocol == SQS:
		queue, _ := parseQueueARN(sub.endpoint)
		outcome, steps = at.DeadLetters.Admits(o.topic.key, queue)
		return redriveTurn, steps, outcome
	}
	return s.jobRoom(o), 0, Delivered
}

// jobRoom returns how many pending deliveries a redrive may add now.
func (s *State) jobRoom(o *Outbox) int {
	if o.paused {
		return 0
	}
	return min(s.jobLimits.perSubscription/2-o.jobs.Len(), s.jobLimits.total/2-s.jobs)
}

// redriveOne moves a dead letter atomically, so that it is never lost or duplicated, and reports whether it did. It
// skips an enveloped message if the subscribed queue uses raw delivery.
func (s *State) redriveOne(at *Moment, o *Outbox, l DeadLetter) bool {
	if l.Note != "" { // a target's dead letter, selected through StartRedrive.Former
		return false
	}
	sub := o.subscription()
	if sub.protocol == SQS {
		queue, _ := parseQueueARN(sub.endpoint)
		if sub.raw && l.Shape != Raw || !at.DeadLetters.Move(o.redrive.queue, queue, l) {
			return false
		}
		o.topic.counters.Delivered++
		return true
	}
	if !at.DeadLetters.Take(o.redrive.queue, l) {
		return false
	}
	s.addJob(o, Job{Kind: Notification, Body: l.Body, Shape: sub.shape(), DueAt: s.now})
	return true
}
