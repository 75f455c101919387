package raftfsm

import (
	"cmp"
	"slices"

	"holdfast.internal/sqs"
)

// subject identifies the message that a trace follows. It uses the body number and the copy, which never change,
// because a redrive gives a message a new ID.
type subject struct {
	body    uint64 // body number; 0 if not yet known
	copy    sqs.Copy
	publish bool            // follow all copies of the body
	records map[uint64]bool // body numbers of an event, which can have several
}

func (s subject) includes(body uint64, c sqs.Copy) bool {
	return s.records[body] || body != 0 && body == s.body && (s.publish || c.Receiver == s.copy.Receiver && c.Generation == s.copy.Generation)
}

func (s *subject) addRecord(body uint64) {
	if s.records == nil {
		s.records = map[uint64]bool{}
	}
	s.body, s.publish, s.records[body] = cmp.Or(s.body, body), true, true
}

// place is the location in a queue of one traced message.
type place struct {
	queue    sqs.QueueKey
	sequence uint64
	body     uint64
	copy     sqs.Copy
	sentAt   sqs.Time
}

// step is the Watch callback during a replay. It keeps the steps that concern the traced message.
func (t *tracer) step(s Step) {
	s.Content = nil
	named := s.MessageID == t.trace.MessageID
	if s.Kind == stepStored {
		if named {
			t.subject.addRecord(s.Body)
		}
		return
	}
	t.whole = t.whole || named && s.Kind == StepPublished && isInternalTopic(s.Topic)
	if t.subject.body == 0 && (named || s.Redriven == t.trace.MessageID) {
		t.subject = subject{body: s.Body, copy: s.Copy, publish: s.Topic.Name != ""}
		// The send of a copy may not be its first step, because redriving a subscription's dead letters sends it again.
		// A publish without a body has no copies, so it has no earlier steps.
		t.whole = t.whole || s.Kind == StepSent && s.Copy == sqs.Copy{} || s.Kind == StepPublished && s.Body == 0
	}
	switch {
	case s.Removal.Cause != 0:
		t.followRemoval(s)
	case named && s.Kind == StepPublished:
		t.trace.Steps = slices.Insert(t.trace.Steps, 0, s)
	case named || t.subject.includes(s.Body, s.Copy):
		t.follow(s)
	}
}

// follow records a step of a single message, and updates the message's location.
func (t *tracer) follow(s Step) {
	t.trace.Steps = append(t.trace.Steps, s)
	if s.Kind == StepMoved || s.Kind == StepDeleted {
		t.places = slices.DeleteFunc(t.places, func(p place) bool { return p.sequence == s.Sequence && p.queue == s.Queue })
	}
	if s.Kind == StepSent {
		t.places = append(t.places, place{s.Queue, s.Sequence, s.Body, s.Copy, s.At})
	}
	if s.Kind == StepMoved {
		t.places = append(t.places, place{s.To, s.ToSequence, s.Body, s.Copy, s.ToSentAt})
	}
}

// followRemoval records a bulk removal, such as a purge, once for each traced message that it removed.
func (t *tracer) followRemoval(s Step) {
	taken := func(p place) bool { return p.queue == s.Queue && p.sentAt <= s.Removal.SentUpTo }
	for _, p := range t.places {
		if taken(p) {
			s.Body, s.Copy = p.body, p.copy
			t.trace.Steps = append(t.trace.Steps, s)
		}
	}
	t.places = slices.DeleteFunc(t.places, taken)
}
