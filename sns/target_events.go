package sns

import "holdfast.internal/internal/pure/target"

// PublishEvents puts events on the internal topic of a bus. As in AWS, it succeeds if the
// bus does not exist, and the events are dropped.
type PublishEvents struct {
	Topic  TopicKey
	Events []EventEntry
	// Admission is not encoded, so only a service can set it, while applying its own log entry.
	Admission target.Admission
}

// EventEntry is one event of PublishEvents.
type EventEntry struct {
	ID          MessageID
	TraceHeader string
	JSON        []byte // the event; carried in the log entry separately from the command
}

// Target implements Command.
func (c PublishEvents) Target() TopicKey { return c.Topic }

func (c PublishEvents) apply(s *State, at Moment) (Result, *Error) {
	t := s.openInternal(&at, c.Topic)
	if t == nil {
		s.addEvent(Event{Kind: BusMissing, Topic: c.Topic, Jobs: len(c.Events)})
		return Done{}, nil
	}
	if err := s.admitEvents(&at, t, &c); err != nil {
		return nil, err
	}
	left, kept := s.publishSteps(t)
	if c.Admission == target.Deferred {
		left, kept = 0, s.left
	}
	for _, e := range c.Events {
		f := recordOf(&at, &Message{ID: e.ID, TopicARN: t.key.Name, Text: e.JSON, TraceHeader: e.TraceHeader}, 0)
		f.urgent = c.Admission == target.Urgent
		s.accept(&at, t, f, &left)
	}
	s.left = left + kept
	return Done{}, nil
}

// parsedBytesPerStep is the number of event bytes parsed per step charged. It bounds the parsing in one log entry.
const parsedBytesPerStep = 2048

// fanEvent is the variant of fan for internal topics, where the owning service matches events in place of filter
// policies. It stops early, with steps remaining, if it must wait for the next target's destination.
//
// The parsed event is kept only during this call, so an unfinished fan-out holds nothing but its record.
func (s *State) fanEvent(at *Moment, t *topic, f *fanOut, left *int) (done bool) {
	f.parse()
	var event *target.Event
	done = true
	for sub := range t.receivers.From(&subscription{number: f.cursor + 1}) {
		if sub.number > f.last {
			break
		}
		if *left <= 0 || at.Backpressure {
			done = false
			break
		}
		if (f.waitsFor == sub.number || at.Version < boundsVersion) && s.isBlocked(at, t, sub, f) {
			done = false
			break
		}
		if event == nil {
			event = &target.Event{JSON: f.stored.Message.Text, IngestedAt: f.stored.At, Number: f.body}
		}
		if *left--; !s.offerEvent(at, t, sub, f, event, left) {
			f.waitsFor, done = sub.number, false
			break
		}
	}
	if done && !f.matched {
		t.unmatched++
	}
	// Before boundsVersion, parsing was charged once, at the end.
	if at.Version >= boundsVersion && event != nil || at.Version < boundsVersion && done && f.cursor > 0 {
		spend(left, len(f.stored.Message.Text)/parsedBytesPerStep)
	}
	return done
}

// isBlocked reports whether an event would have to wait at a target. It is read-only, so it can be skipped for the
// targets that do not match, which on a large bus are nearly all.
func (s *State) isBlocked(at *Moment, t *topic, sub *subscription, f *fanOut) bool {
	return f.followsOlderEvent(sub) || s.mustWait(f.limitsAt(at), t, sub.target(), f.forwarded)
}

// offerEvent delivers an event to a target if it matches, and moves the cursor past the target. If
// the event matches and the destination is full, it does neither, and returns false.
func (s *State) offerEvent(at *Moment, t *topic, sub *subscription, f *fanOut, event *target.Event, left *int) bool {
	var match target.Match
	if !sub.target().transient {
		match = at.Owner.Match(t.ref(sub), event)
		spend(left, match.Steps)
	}
	matched := match.Matched || match.Invalid
	f.matched = f.matched || matched
	if matched && s.isBlocked(at, t, sub, f) {
		spend(left, len(match.Body)/bytesPerStep)
		t.noteFullTarget(at, sub.id)
		return false
	}
	if f.cursor, f.waitsFor = sub.number, 0; matched {
		s.deliverMatch(at, t, sub, f, &match, left)
	}
	return true
}

func (s *State) deliverMatch(at *Moment, t *topic, sub *subscription, f *fanOut, match *target.Match, left *int) {
	b := targetBody{id: f.stored.Message.ID, text: f.stored.Message.Text, trace: f.stored.Message.TraceHeader, shared: f, urgent: f.urgent}
	if why := failureOf(match); why != 0 {
		spend(left, len(match.Body)/bytesPerStep)
		s.failBody(at, t, sub, &b, why, left)
		return
	}
	if match.Transformed {
		b.text, b.shared = match.Body, nil
	}
	s.deliverToTarget(at, t, sub, &b, f.forwarded, left)
	if s.isFull(at, t, sub.target(), false) {
		t.noteFullTarget(at, sub.id)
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
