package raftfsm

import (
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// tracePage is the number of messages that a trace reads per acquisition of the lock.
const tracePage = 1000

// findSend searches for the send or publish in the log entries before Trace.Exact, which cannot be replayed.
func (t *tracer) findSend(services *Registry) (found *Step, err error) {
	if t.trace.Exact <= t.trace.First {
		return nil, nil
	}
	to := min(t.trace.Exact-1, t.trace.Last)
	err = t.sources.Scan(t.trace.First, to, func(entry *raft.Log) error {
		if err := t.ctx.Err(); err != nil || entry.Type != raft.LogCommand {
			return err
		}
		at, operations, err := DecodeEntry(entry.Data)
		if err != nil {
			return fmt.Errorf("entry %d: %w", entry.Index, err)
		}
		for _, o := range operations {
			c, _, err := services.DecodeCommand(o.Command)
			if err != nil {
				return fmt.Errorf("entry %d: %w", entry.Index, err)
			}
			if s := sendOf(c, t.trace.MessageID); s != nil {
				s.Index, s.At = entry.Index, at
				found = s
			}
		}
		return nil
	})
	return found, err
}

// sendOf returns the step for c if c sends or publishes the message with this ID, and nil otherwise.
func sendOf(c Command, id sqs.MessageID) *Step {
	switch c := Unconfirm(c).(type) {
	case sqs.SendAttempt:
		return sendOf(c.Batch, id)
	case sqs.SendMessageBatch:
		if slices.ContainsFunc(c.Entries, func(e sqs.SendEntry) bool { return e.MessageID == id }) {
			return &Step{Kind: StepSent, Queue: c.Queue, MessageID: id}
		}
	case sns.PublishBatch:
		if slices.ContainsFunc(c.Entries, func(e sns.PublishEntry) bool { return sqs.MessageID(e.MessageID) == id }) {
			return &Step{Kind: StepPublished, Topic: c.Topic, MessageID: id}
		}
	case sns.PublishEvents:
		if slices.ContainsFunc(c.Events, func(e sns.EventEntry) bool { return sqs.MessageID(e.ID) == id }) {
			return &Step{Kind: StepPublished, Topic: c.Topic, MessageID: id}
		}
	}
	return nil
}

// identify searches the queues for the traced message, unless its body number is already known. It first searches the
// state from which the replay starts, because the message may be gone by now, and then the messages that arrived later.
func (t *tracer) identify(start *Machine) error {
	var since sqs.Time
	for _, view := range []func(func(View)){start.View, t.sources.View} {
		if t.subject.body != 0 {
			break
		}
		err := t.eachMessage(view, func(_ sqs.QueueKey, m *sqs.Peeked) bool {
			if m.ArrivedAt >= since && t.fitsSend(m) {
				t.recognize(m)
			}
			return t.subject.body == 0
		})
		if err != nil {
			return err
		}
		view(func(v View) { since = v.Now() })
	}
	return nil
}

// fitsSend reports whether m could have come from t.send, if that is known. This avoids reading most message bodies.
func (t *tracer) fitsSend(m *sqs.Peeked) bool {
	switch {
	case t.send == nil || m.SentAt == t.send.At:
		return true
	case m.SentAt < t.send.At:
		return false
	case t.send.Kind == StepPublished:
		return m.Copy != sqs.Copy{}
	}
	return m.DeadLetterSource != sqs.QueueKey{} || m.Redriven != sqs.MessageID{} // a moved message can have a later enqueue time
}

// recognize makes m the subject if the traced ID is m's current ID, its original ID, or the ID of its publish.
func (t *tracer) recognize(m *sqs.Peeked) {
	id, isCopy := t.trace.MessageID, m.Copy != sqs.Copy{}
	switch {
	case m.Redriven == id, isCopy && m.Copy.MessageID(m.Body) == id:
		t.subject = subject{body: m.Body, copy: m.Copy}
	case t.storedUnder(id, m.Body, isCopy):
		t.subject = subject{body: m.Body, publish: isCopy}
	}
}

// storedUnder reports whether the stored body, which is a publish record if publish is set, has this message ID.
func (t *tracer) storedUnder(id sqs.MessageID, body uint64, publish bool) bool {
	var fetch Fetch
	t.sources.View(func(v View) { fetch, _ = v.Body(body, sqs.Copy{}) })
	if fetch == nil {
		return false
	}
	data, err := fetch()
	if err != nil {
		return false // the body is gone or unreadable
	}
	if publish {
		stored, err := sns.ParseStored(data)
		return err == nil && sqs.MessageID(stored.Message.ID) == id
	}
	content, err := sqs.ParseContent(data)
	return err == nil && content.MessageID == id
}

// locate adds the subject's locations in the given state to t.places.
func (t *tracer) locate(view func(func(View))) error {
	var stored bool
	view(func(v View) { stored = t.subject.body != 0 && t.subject.body < v.state.nextBody })
	if !stored {
		return nil
	}
	return t.eachMessage(view, func(queue sqs.QueueKey, m *sqs.Peeked) bool {
		if t.subject.includes(m.Body, m.Copy) {
			t.places = append(t.places, place{queue, m.Sequence, m.Body, m.Copy, m.SentAt})
		}
		return t.subject.publish || len(t.places) == 0
	})
}

// eachMessage calls visit, without holding the lock, for the messages of all queues until visit returns false.
func (t *tracer) eachMessage(view func(func(View)), visit func(sqs.QueueKey, *sqs.Peeked) bool) error {
	var queues []sqs.QueueCensus
	view(func(v View) { queues = v.Queues().Census(v.Now()) })
	for _, q := range queues {
		for page := (sqs.PeekResult{More: true}); page.More; {
			if err := t.ctx.Err(); err != nil {
				return err
			}
			view(func(v View) { page, _ = v.Queues().Peek(q.Queue, v.Now(), sqs.AnyState, page.Next, tracePage) })
			for i := range page.Messages {
				if !visit(q.Queue, &page.Messages[i]) {
					return nil
				}
			}
		}
	}
	return nil
}
