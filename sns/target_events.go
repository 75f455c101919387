package sns

import "holdfast.internal/internal/target"

// PublishEvents puts up to ten events on the internal topic of a bus. As in AWS, it succeeds if the
// bus does not exist, and the events are dropped.
type PublishEvents struct {
	Topic  TopicKey
	Events []EventEntry
}

// EventEntry is one event of PublishEvents.
type EventEntry struct {
	ID          MessageID
	TraceHeader string
	JSON        []byte // beside the command
}

// Target implements Command.
func (c PublishEvents) Target() TopicKey { return c.Topic }

func (c PublishEvents) apply(s *State, at Moment) (Result, *Error) {
	t := s.openInternal(&at, c.Topic)
	if t == nil {
		s.addEvent(Event{Kind: BusMissing, Topic: c.Topic, Jobs: len(c.Events)})
		return Done{}, nil
	}
	if err := s.checkEvents(&at, t, c.Events, false); err != nil {
		return nil, err
	}
	left, kept := s.publishSteps(t)
	for _, e := range c.Events {
		s.accept(&at, t, recordOf(&at, &Message{ID: e.ID, TopicARN: t.key.Name, Text: e.JSON, TraceHeader: e.TraceHeader}, 0), &left)
	}
	s.left = left + kept
	return Done{}, nil
}

// parsedBytesPerStep prices the owner's parsing of an event, which limits how much of a backlog one entry
// parses. It is charged when the fan-out ends, because a replica that restarts meanwhile parses again.
const parsedBytesPerStep = 2048

// fanEvent is fan for an internal topic, whose owner takes the place of filter policies. It stops
// with steps left if the next target's destination is congested.
func (s *State) fanEvent(at *Moment, t *topic, f *fanOut, left *int) (done bool) {
	f.parse()
	if f.event == nil {
		f.event = &target.Event{JSON: f.stored.Message.Text, IngestedAt: f.stored.At}
	}
	for sub := range t.receivers.From(&subscription{number: f.cursor + 1}) {
		if sub.number > f.last {
			break
		}
		if *left <= 0 || s.mustWait(at, sub.target(), f.forwarded) {
			return false
		}
		*left--
		f.cursor = sub.number
		if !sub.target().transient {
			s.offerEvent(at, t, sub, f, left)
		}
	}
	if !f.matched {
		t.unmatched++
	}
	if f.cursor > 0 {
		spend(left, len(f.event.JSON)/parsedBytesPerStep)
	}
	return true
}

// offerEvent delivers an event to a target if it matches.
func (s *State) offerEvent(at *Moment, t *topic, sub *subscription, f *fanOut, left *int) {
	match := at.Owner.Match(t.ref(sub), f.event)
	spend(left, match.Steps)
	if !match.Matched && !match.Invalid {
		return
	}
	f.matched = true
	b := targetBody{id: f.stored.Message.ID, text: f.event.JSON, trace: f.stored.Message.TraceHeader, shared: f}
	if why := failureOf(&match); why != 0 {
		spend(left, len(match.Body)/bytesPerStep)
		s.failBody(at, t, sub, &b, why, left)
		return
	}
	if match.Transformed {
		b.text, b.shared = match.Body, nil
	}
	s.deliverToTarget(at, t, sub, &b, f.forwarded, left)
	if s.isFull(at, t, sub.target(), false) {
		t.noteFull(sub.id)
	}
}

// failureOf returns why a match has no body to deliver, or 0 if it has one.
func failureOf(m *target.Match) Outcome {
	switch {
	case m.Invalid && m.Problem == target.PatternUndecided:
		return patternUndecided
	case m.Invalid && m.Problem == target.InputTooLarge:
		return bodyTooLarge
	case m.Invalid, m.Transformed && len(m.Body) == 0:
		return invalidInput
	case len(m.Body) > target.MaxBodySize:
		return bodyTooLarge
	}
	return 0
}
