package raftfsm

import (
	"cmp"
	"slices"

	"holdfast.internal/sqs"
)

// subject is what a trace follows. Redrives change the id of a message; the number of its
// content, and which copy of it the message is, stay for life.
type subject struct {
	body    uint64 // 0: not known yet
	copy    sqs.Copy
	publish bool            // all copies
	records map[uint64]bool // the bodies of an event, which can have several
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

// place is a message of the subject in a queue.
type place struct {
	queue    sqs.QueueKey
	sequence uint64
	body     uint64
	copy     sqs.Copy
	sentAt   sqs.Time
}

// step is the watcher of a replay.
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
		// A copy is sent anew when the dead letters of its subscription are redriven. A publish
		// without a body has no copies.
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

// follow takes down a step of a single message.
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

// followRemoval takes down a removal for each message of the subject that it took.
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
