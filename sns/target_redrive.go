package sns

import (
	"slices"

	"holdfast.internal/internal/pure/target"
)

// Redriving a target's dead letter delivers its text again from scratch: a FIFO queue, topic or bus needs a new record,
// and an event may still have to be transformed. Apply cannot read stored records, so ticks do not advance these
// redrives. Instead, the leader proposes each batch as a RedriveStep that includes the records.

// checkedRedriveVersion is the state version from which a redrive keeps the destination and the
// dead-letter queue for which it was authorized.
const checkedRedriveVersion = 6

// StartTargetRedrive starts a target's redrive, provided that its destination and dead-letter queue are as given.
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

// cancelDivertedRedrive cancels the redrive of a target whose destination is about to change. Otherwise anyone allowed
// to change the target could read its dead letters.
func (s *State) cancelDivertedRedrive(t *topic, next *target.Target) {
	if o := t.outbox(SubscriptionID(next.ID)); o != nil && o.redrive.Running && o.subscription().target().ARN != next.ARN {
		s.endRedrive(o, 0)
		o.redrive.Cancelled = true
	}
}

// RedrivePosition describes where and when a target's redrive continues.
type RedrivePosition struct {
	Subscription SubscriptionKey
	DueAt        Time
	Queue        QueueARN
	After        uint64         // continue after this sequence number in Queue
	From         SubscriptionID // subscription whose dead letters are redriven
	Records      int            // maximum number of records that the next step is likely to need
}

const (
	maxRedriveRecords = 10
	// emptyStepVersion is the state version from which a step without records makes a redrive wait.
	emptyStepVersion = 6
)

// NextRedriveStep returns the position of the target redrive that is due first, or false if none runs. It is read-only.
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

// RedriveStep advances a target's redrive by one batch, if it is due. The batch ends before the first of the target's
// dead letters whose record is not in Records, so a stale or repeated step is harmless.
type RedriveStep struct {
	Subscription SubscriptionKey
	Records      []RedriveRecord // at most maxRedriveRecords
}

// RedriveRecord is the stored record of a dead letter.
type RedriveRecord struct {
	Body uint64 // body number of the record
	Data []byte // carried separately from the command; empty if the leader cannot read the record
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

// redeliver removes a dead letter from its queue and delivers it, unless the destination has no capacity. If the
// delivery fails, the message is dead-lettered again. A failure that would affect every message ends the redrive.
func (s *State) redeliver(at *Moment, o *Outbox, l DeadLetter, record []byte, left *int) letterResult {
	t, sub := o.topic, o.subscription()
	b, ok := redrivenBody(at, t, sub, parseNote(l.Note), record, left)
	switch {
	case !ok:
		return letterSkipped
	case !s.canRedeliver(at, t, sub.target(), &b):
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

// canRedeliver reports whether a destination has capacity for a dead letter. The account's quota, which dead letters
// may have filled, is ignored for a queue or function, because the move does not add to the number of messages.
func (s *State) canRedeliver(at *Moment, t *topic, state *targetState, b *targetBody) bool {
	switch state.destination.Kind {
	case target.Queue:
		return at.Quotas == nil || !at.Quotas.AtQueueQuota(state.queue())
	case target.Function:
		return !s.isFull(at, t, state, false)
	case target.Topic, target.Bus:
	}
	return s.checkDestination(at, t, state, b, false) == nil
}

// redrivenBody returns the body to deliver for a dead letter, or false if the dead letter must stay in its queue. If
// the dead letter is still the original event, it is matched and transformed by the current rule.
func redrivenBody(at *Moment, t *topic, sub *subscription, note failureNote, record []byte, left *int) (b targetBody, ok bool) {
	stored, err := ParseStored(record)
	m := &stored.Message
	if _, _, ofTarget := target.ParseTopicName(m.TopicARN); err != nil || !ofTarget {
		return b, false
	}
	b = targetBody{id: m.ID, text: m.Text, trace: m.TraceHeader, redriven: true}
	if at.Version >= target.UniversalVersion && !t.isBus() {
		b.messageOptions = optionsOf(m)
	}
	if sub.target().destination.Kind == target.Bus {
		// A schedule's body for a non-bus target is its raw Input, which may not be an event or may claim any source.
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
