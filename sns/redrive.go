package sns

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/internal/pure/share"
)

// DeadLetters is how a redrive reaches dead-letter queues. Its methods take effect in
// the log entry that is being applied.
type DeadLetters interface {
	// Last is the sequence number of the newest message of a queue; false if the topic has
	// no such queue.
	Last(topic TopicKey, queue QueueARN) (sequence uint64, ok bool)
	// List returns up to limit messages behind a sequence number, and up to which it looked.
	List(queue QueueARN, after uint64, limit int) (letters []DeadLetter, next uint64)
	// Take removes a message; false if it cannot, as while a consumer has it.
	Take(queue QueueARN, l DeadLetter) bool
	// Admits tells what would become of a copy of the topic in a queue, as Outlet.Deliver does.
	Admits(topic TopicKey, queue QueueARN) (outcome Outcome, steps int)
	// Move is Take, and puts the message into a queue that admits it.
	Move(from, to QueueARN, l DeadLetter) bool
}

// DeadLetter is a message of a dead-letter queue.
type DeadLetter struct {
	Sequence, Body uint64
	Subscription   SubscriptionID // zero if no topic sent it
	Shape          Shape
	Note           string // as in Copy
}

// RedriveProgress tells how far the latest redrive of a subscription has come.
type RedriveProgress struct {
	StartedAt Time // 0: there was none
	Running   bool
	Rate      int
	Moved     uint64
	Skipped   uint64 // dead letters of the subscription that had to stay
	Foreign   uint64 // messages of other subscriptions, or of none
	Cancelled bool
	Failure   Outcome // why it ended early; else 0
}

// redrive goes once through what a dead-letter queue held when it began.
type redrive struct {
	RedriveProgress
	from         SubscriptionID // whose dead letters it takes
	queue        QueueARN
	cursor, last uint64 // sequence numbers in the queue
	dueAt        Time   // of its next turn
}

const (
	maxRedrives  = 100         // that run at a time; a share.Limit
	redriveTurn  = 100         // messages that one turn looks at
	redriveTurns = 10          // a second, of a redrive with a rate
	redriveWait  = time.Second // for room among the jobs
)

// StartRedrive sends the dead letters of a subscription to its endpoint again. Other
// messages of the queue stay. It takes the place of a redrive that runs. (Not in AWS.)
type StartRedrive struct {
	Subscription SubscriptionKey
	Rate         int // most messages a second; 0: no limit
	// Former, unless zero, is a subscription that is gone, whose dead letters are taken instead.
	// It has to be named: a queue may serve many topics, and only a body tells of which it is.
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
	case !exists, queue.Account != t.key.Account && queue.Account != sub.owner: // others let the topic send, not take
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

// StopRedrive ends the running redrive of a subscription. (Not in AWS.)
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

// nextRedrive is the redrive whose turn comes first among those of targets, or among the others,
// and when; never if none runs.
func (s *State) nextRedrive(ofTarget bool) (next *Outbox, due Time) {
	due = never
	for _, o := range s.redrives {
		if o.topic.isInternal() == ofTarget && (next == nil || cmp.Or(cmp.Compare(o.redrive.dueAt, due), o.key().Compare(next.key())) < 0) {
			next, due = o, o.redrive.dueAt
		}
	}
	return next, due
}

// runRedrives gives turns to the redrives that are due, while there are steps left.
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
	letterSkipped                // it stays in the queue
	letterPostponed              // the next turn begins with it
)

// runRedrive gives a redrive one turn, and returns its steps.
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

// redriveRoom is how many messages the subscription can take now; an outcome other than
// Delivered says why the redrive cannot go on. Half of each limit is left to publishes.
func (s *State) redriveRoom(at *Moment, o *Outbox) (room, steps int, outcome Outcome) {
	if last, ok := at.DeadLetters.Last(o.topic.key, o.redrive.queue); !ok || last < o.redrive.last {
		return 0, 0, QueueGone
	}
	switch sub := o.subscription(); {
	case sub.target() != nil && sub.more.redrive != o.redrive.queue: // a delivery that fails again must return there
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

// jobRoom is how many pending deliveries a redrive may add now.
func (s *State) jobRoom(o *Outbox) int {
	if o.paused {
		return 0
	}
	return min(s.jobLimits.perSubscription/2-o.jobs.Len(), s.jobLimits.total/2-s.jobs)
}

// redriveOne moves a dead letter in one step, so that there is one of it at any time. A
// queue that takes raw messages is not sent an envelope.
func (s *State) redriveOne(at *Moment, o *Outbox, l DeadLetter) bool {
	if l.Note != "" { // a target's, named by StartRedrive.Former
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
