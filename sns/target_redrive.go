package sns

import (
	"slices"

	"holdfast.internal/internal/pure/target"
)

// A target's dead letter is delivered anew from its text: a FIFO queue, topic or bus needs a record
// of its own, and an event may still have to be transformed. Apply cannot read a stored record, so
// the turns of such a redrive are not taken by Pulse: the leader proposes them, with the records.

// checkedRedriveVersion is the state version from which a redrive keeps the destination and the
// dead-letter queue for which it was authorized.
const checkedRedriveVersion = 6

// StartTargetRedrive is StartRedrive for a target, if that still has the destination and the dead-letter queue.
type StartTargetRedrive struct {
	Start              StartRedrive
	ARN, DeadLetterARN string
}

// Target implements Command.
func (c StartTargetRedrive) Target() TopicKey { return c.Start.Target() }

func (c StartTargetRedrive) apply(s *State, at Moment) (Result, *Error) {
	if t, found := s.FindTarget(c.Start.Subscription); !found || t.ARN != c.ARN || t.DeadLetterARN != c.DeadLetterARN {
		return nil, Invalid(ReasonBadParameter, "Target")
	}
	return c.Start.apply(s, at)
}

// cancelDivertedRedrive cancels the redrive of a target that is about to get another destination.
// Otherwise whoever may change the target could read its dead letters.
func (s *State) cancelDivertedRedrive(t *topic, next *target.Target) {
	if o := t.outbox(SubscriptionID(next.ID)); o != nil && o.redrive.Running && o.subscription().target().ARN != next.ARN {
		s.endRedrive(o, 0)
		o.redrive.Cancelled = true
	}
}

// RedrivePosition is where the redrive of a target continues.
type RedrivePosition struct {
	Subscription SubscriptionKey
	DueAt        Time
	Queue        QueueARN
	After        uint64         // sequence number in Queue
	From         SubscriptionID // whose dead letters it takes
	Records      int            // the most that the turn is likely to need
}

const (
	maxRedriveRecords = 10
	// emptyStepVersion is the state version from which a step without records makes a redrive wait.
	emptyStepVersion = 6
)

// NextRedriveStep returns the redrive of a target whose turn comes first; false if none runs. It only reads.
func (s *State) NextRedriveStep() (RedrivePosition, bool) {
	o, due := s.nextRedrive(true)
	if o == nil {
		return RedrivePosition{}, false
	}
	r := &o.redrive
	p := RedrivePosition{Subscription: o.key(), DueAt: due, Queue: r.queue, After: r.cursor, From: r.from, Records: maxRedriveRecords}
	switch {
	case o.paused:
		p.Records = 0
	case o.redriveWaits:
		p.Records = 1
	case r.Rate > 0:
		p.Records = min(p.Records, max(1, r.Rate/redriveTurns))
	}
	return p, true
}

// RedriveStep gives the redrive of a target a turn, if one is due. The turn ends before the first
// of the target's dead letters whose record is not in Records, so a stale or repeated step is harmless.
type RedriveStep struct {
	Subscription SubscriptionKey
	Records      []RedriveRecord // up to ten
}

// RedriveRecord is the stored record of a dead letter.
type RedriveRecord struct {
	Body uint64 // its number
	Data []byte // beside the command; empty if the leader cannot read it
}

// Target implements Command.
func (c RedriveStep) Target() TopicKey { return c.Subscription.Topic }

func (c RedriveStep) apply(s *State, at Moment) (Result, *Error) {
	o := s.Outbox(c.Subscription)
	if o == nil || !o.topic.isInternal() || !o.redrive.Running || o.redrive.dueAt > s.now {
		return Done{}, nil
	}
	left, kept := s.publishSteps(o.topic)
	full, cursor := false, o.redrive.cursor
	steps := s.runRedrive(&at, o, func(l DeadLetter) letterResult {
		i := slices.IndexFunc(c.Records, func(r RedriveRecord) bool { return r.Body == l.Body })
		if i < 0 || !o.redrive.Running {
			return letterPostponed
		}
		result := s.redeliver(&at, o, l, c.Records[i].Data, &left)
		full = result == letterPostponed
		return result
	})
	o.redriveWaits = o.redrive.cursor == cursor
	if full || o.redriveWaits && len(c.Records) == 0 && at.Version >= emptyStepVersion {
		o.redrive.dueAt = max(o.redrive.dueAt, s.now.Add(redriveWait))
	}
	spend(&left, steps)
	s.left = left + kept
	s.releaseTarget(o.topic, o.id)
	return Done{}, nil
}

// redeliver takes a dead letter and delivers it, unless the destination has no capacity. If the
// delivery fails, it is a dead letter again, and a failure that all others would share ends the redrive.
func (s *State) redeliver(at *Moment, o *Outbox, l DeadLetter, record []byte, left *int) letterResult {
	t, sub := o.topic, o.subscription()
	b, ok := redrivenBody(at, t, sub, parseNote(l.Note), record, left)
	switch {
	case !ok:
		return letterSkipped
	case !s.canRedeliver(at, t, sub.target(), b.text):
		return letterPostponed
	case !at.DeadLetters.Take(o.redrive.queue, l):
		return letterSkipped
	}
	switch outcome := s.deliverToTarget(at, t, sub, &b, false, left); outcome {
	case Delivered:
		return letterMoved
	case Unsuitable, tooLargeForTopic:
	default:
		s.endRedrive(o, outcome)
	}
	return letterSkipped
}

// canRedeliver reports whether a destination has capacity for a dead letter. A queue or function
// gets one message for one, so the account's quota, which the dead letters may fill, does not apply.
func (s *State) canRedeliver(at *Moment, t *topic, state *targetState, body []byte) bool {
	switch state.destination.Kind {
	case target.Queue:
		return at.Quotas == nil || !at.Quotas.AtQueueQuota(state.queue())
	case target.Function:
		return !s.isFull(at, t, state, false)
	case target.Topic, target.Bus:
	}
	return s.checkDestination(at, t, state, body, false) == nil
}

// redrivenBody returns what a target gets for a dead letter; false if the dead letter must stay. One
// that is still the event goes through the rule as that is now.
func redrivenBody(at *Moment, t *topic, sub *subscription, note failureNote, record []byte, left *int) (b targetBody, ok bool) {
	stored, err := ParseStored(record)
	m := &stored.Message
	if _, _, ofTarget := target.ParseTopicName(m.TopicARN); err != nil || !ofTarget {
		return b, false
	}
	b = targetBody{id: m.ID, text: m.Text, trace: m.TraceHeader, redriven: true}
	if sub.target().destination.Kind == target.Bus {
		// What a schedule made for another kind of target is its Input: no event, or one with any source.
		isInput := !t.isBus() && target.ParseDestination(note.targetARN).Kind != target.Bus
		if isInput || note.cause == secondHop {
			return b, false
		}
	}
	if !note.cause.hasNoPayload() {
		return b, true
	}
	match := at.Owner.Match(t.ref(sub), &target.Event{JSON: m.Text, IngestedAt: stored.At, Redriven: true})
	spend(left, match.Steps)
	if match.Transformed {
		b.text = match.Body
	}
	return b, match.Matched && failureOf(&match) == 0
}
