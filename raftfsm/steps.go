package raftfsm

import (
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// StepKind says what happened to a message.
type StepKind string

// The kinds of steps. The last three are about any number of messages of a queue.
const (
	StepPublished    StepKind = "published" // to a topic; each copy in a queue is sent
	StepSent         StepKind = "sent"
	StepDuplicate    StepKind = "duplicate" // a send that deduplication dropped
	StepReceived     StepKind = "received"
	StepChanged      StepKind = "changed"  // its visibility timeout
	StepDeferred     StepKind = "deferred" // changed, and the receive does not count
	StepParked       StepKind = "parked"   // the group of which it is the head
	StepUnparked     StepKind = "unparked"
	StepDeleted      StepKind = "deleted"
	StepMoved        StepKind = "moved"
	StepExpired      StepKind = "expired"
	StepPurged       StepKind = "purged"
	StepQueueDeleted StepKind = "queue-deleted"
)

// stepStored tells a trace of a record of an event. It has no Queue.
const stepStored StepKind = "stored"

// Step is one thing that happened to one message, or to many of a queue.
type Step struct {
	Index uint64   // of the log entry
	At    sqs.Time // of the log entry
	Kind  StepKind
	Queue sqs.QueueKey
	Topic sns.TopicKey // of a publish, which has no Queue
	// Sequence is the message's number in Queue, Body that of its content. Both
	// are 0 for a queue, and Body is for a delete of what was gone already.
	Sequence, Body uint64
	Copy           sqs.Copy      // of the content, as in sqs.Received
	MessageID      sqs.MessageID // of a send; else the content has it
	Content        Fetch         // nil when there is no content to read
	GroupID        string        // of a group that was parked or unparked
	ReceiveCount   int           // of a receive: ApproximateReceiveCount
	// AvailableAt is when the message becomes visible, after a send, a receive
	// or a change; 0 when it is.
	AvailableAt sqs.Time
	To          sqs.QueueKey // of a move
	ToSequence  uint64       // of a move: the message's number in To
	// Redriven is the id that the message has in To, if a move task has made a new
	// one of it.
	Redriven sqs.MessageID
	ToSentAt sqs.Time    // of a move: the enqueue time in To; 0 if it has expired by coming there
	Removal  sqs.Removal // of an expiry, a purge or the deletion of Queue
}

// Watch has f called for every step from the next entry on; nil ends that. It is
// called with the lock held, so it must be quick, and must not call the Machine.
// While nobody watches, steps cost nothing.
func (m *Machine) Watch(f func(Step)) {
	if f == nil {
		m.watcher.Store(nil)
		return
	}
	m.watcher.Store(&f)
}

// watch is the watcher's side of one command. It runs on one replica only, so its panics must not
// reach the isolation of the command, which would damage a queue or topic there alone.
type watch struct {
	*Machine
	tell  func(Step)
	index uint64
	found []sqs.Peeked // the messages that the command names, as they were before it
}

// watching returns nil if nobody watches.
func (m *Machine) watching(index uint64) *watch {
	f := m.watcher.Load()
	if f == nil {
		return nil
	}
	return &watch{Machine: m, tell: *f, index: index}
}

// watched is watching, before a command of a service is applied.
func (m *Machine) watched(index uint64, c Command) *watch {
	w := m.watching(index)
	if w == nil {
		return nil
	}
	switch c := c.(type) {
	case sqs.DeleteMessageBatch:
		for _, receipt := range c.Receipts {
			w.found = append(w.found, w.message(c.Queue, receipt.Sequence))
		}
	case sqs.ChangeMessageVisibilityBatch:
		for _, e := range c.Entries {
			w.found = append(w.found, w.message(c.Queue, e.Receipt.Sequence))
		}
	case sqs.ControlMessages:
		for _, e := range c.Entries {
			w.found = append(w.found, w.message(c.Queue, e.Receipt.Sequence))
		}
	case sqs.ReleaseMessages:
		for _, receipt := range c.Receipts {
			w.found = append(w.found, w.message(c.Queue, receipt.Sequence))
		}
	case sqs.DiscardMessage:
		w.found = append(w.found, w.message(c.Queue, c.Sequence))
	}
	return w
}

// message looks a message up; it is zero if there is none.
func (w *watch) message(queue sqs.QueueKey, sequence uint64) sqs.Peeked {
	if sequence == 0 {
		return sqs.Peeked{}
	}
	var page sqs.PeekResult
	w.isolate(w.index, "Watch", func() { page, _ = w.state.queues.Peek(queue, w.state.now, sqs.AnyState, sequence-1, 1) })
	if len(page.Messages) == 0 || page.Messages[0].Sequence != sequence {
		return sqs.Peeked{}
	}
	return page.Messages[0]
}

// step completes a step and tells it.
func (w *watch) step(s Step) {
	s.Index, s.At = w.index, w.state.now
	if s.Body != 0 && s.Content == nil {
		s.Content, _ = w.resolve(s.Body, s.Copy)
	}
	w.isolate(w.index, "Watch", func() { w.tell(s) })
}

// result tells what a command did that was not refused.
func (w *watch) result(c Command, o *Outcome) {
	switch c := c.(type) {
	case sqs.SendMessageBatch:
		w.sent(c, o.Result.(sqs.SendMessageBatchResult))
	case sqs.SendAttempt:
		w.result(c.Batch, o)
	case sns.PublishBatch:
		w.published(c, o.Result.(sns.PublishBatchResult))
	case sns.PublishEvents:
		for _, e := range c.Events {
			w.step(Step{Kind: StepPublished, Topic: c.Topic, MessageID: sqs.MessageID(e.ID)})
		}
	case sqs.ReceiveMessage:
		w.received(c, o)
	case sqs.DeleteMessageBatch:
		for i, err := range o.Result.(sqs.BatchResult).Errors {
			if err == nil {
				w.step(Step{Kind: StepDeleted, Queue: c.Queue, Sequence: c.Receipts[i].Sequence, Body: w.found[i].Body, Copy: w.found[i].Copy})
			}
		}
	case sqs.ChangeMessageVisibilityBatch:
		for i, err := range o.Result.(sqs.BatchResult).Errors {
			if err == nil {
				w.changed(StepChanged, c.Queue, &w.found[i])
			}
		}
	case sqs.ControlMessages:
		for i, err := range o.Result.(sqs.BatchResult).Errors {
			if kind, ok := actionSteps[c.Entries[i].Action]; ok && err == nil {
				w.changed(kind, c.Queue, &w.found[i])
			}
		}
	case sqs.ReleaseMessages:
		for i, err := range o.Result.(sqs.BatchResult).Errors {
			if err == nil {
				w.changed(StepDeferred, c.Queue, &w.found[i])
			}
		}
	case sqs.DiscardMessage:
		w.step(Step{Kind: StepDeleted, Queue: c.Queue, Sequence: c.Sequence, Body: c.Body, Copy: w.found[0].Copy})
	}
}

// actionSteps leaves out the actions whose steps come from events.
var actionSteps = map[sqs.MessageAction]StepKind{sqs.ActionChangeVisibility: StepChanged, sqs.ActionDefer: StepDeferred}

// changed reports a new visibility timeout of a message.
func (w *watch) changed(kind StepKind, queue sqs.QueueKey, m *sqs.Peeked) {
	w.step(Step{Kind: kind, Queue: queue, Sequence: m.Sequence, Body: m.Body, Copy: m.Copy, AvailableAt: w.message(queue, m.Sequence).AvailableAt})
}

// groupChanged reports a group that was parked or unparked as a step of its head.
func (m *Machine) groupChanged(index uint64, e sqs.Event) {
	w, g := m.watching(index), e.Group
	if w == nil {
		return
	}
	s := Step{Kind: StepParked, Queue: e.Queue, GroupID: g.GroupID, Sequence: g.Sequence, Body: g.Body, Copy: g.Copy}
	if e.Kind == sqs.GroupUnparked {
		s.Kind = StepUnparked
	}
	w.step(s)
	if g.HeadDeleted {
		s.Kind, s.GroupID = StepDeleted, ""
		w.step(s)
	}
}

// sent tells of the entries of a batch. Their sequence numbers are the last that
// the queue has given.
func (w *watch) sent(c sqs.SendMessageBatch, r sqs.SendMessageBatchResult) {
	stored := uint64(0)
	for i := range r.Entries {
		if r.Entries[i].Body != 0 {
			stored++
		}
	}
	sequence := w.state.queues.LastSequence(c.Queue) - stored
	for i := range r.Entries {
		e := &r.Entries[i]
		switch {
		case e.Err != nil:
		case e.Body == 0:
			w.step(Step{Kind: StepDuplicate, Queue: c.Queue, MessageID: e.MessageID})
		default:
			sequence++
			w.step(Step{
				Kind: StepSent, Queue: c.Queue, Sequence: sequence, Body: e.Body, MessageID: e.MessageID,
				AvailableAt: w.message(c.Queue, sequence).AvailableAt,
			})
		}
	}
}

func (w *watch) received(c sqs.ReceiveMessage, o *Outcome) {
	for i, r := range o.Result.(sqs.ReceiveMessageResult).Messages {
		w.step(Step{
			Kind: StepReceived, Queue: c.Queue, Sequence: r.Receipt.Sequence, Body: r.Body, Copy: r.Copy, Content: o.Bodies[i],
			ReceiveCount: r.ReceiveCount, AvailableAt: w.message(c.Queue, r.Receipt.Sequence).AvailableAt,
		})
	}
}

// moved tells of a message that went to another queue.
func (m *Machine) moved(index uint64, e sqs.Event) {
	w := m.watching(index)
	if w == nil {
		return
	}
	arrived := w.message(e.Move.To, e.Move.ToSequence)
	w.step(Step{
		Kind: StepMoved, Queue: e.Queue, Sequence: e.Move.Sequence, Body: e.Move.Body, Copy: e.Move.Copy,
		To: e.Move.To, ToSequence: e.Move.ToSequence,
		Redriven: arrived.Redriven, ToSentAt: arrived.SentAt,
	})
}

// copied tells of a copy of a publish that has come into a queue, or that its deduplication
// has dropped.
func (m *Machine) copied(index uint64, queue sqs.QueueKey, body uint64, c sqs.Copy) {
	w := m.watching(index)
	if w == nil {
		return
	}
	s := Step{Kind: StepDuplicate, Queue: queue, Body: body, Copy: c, MessageID: c.MessageID(body)}
	if last := w.message(queue, m.state.queues.LastSequence(queue)); last.Body == body && last.Copy == c {
		s.Kind, s.Sequence, s.AvailableAt = StepSent, last.Sequence, last.AvailableAt
	}
	w.step(s)
}

// stored reports a new record if it is an event's. An event can have several: one for each target
// whose body is transformed or redriven.
func (m *Machine) stored(index, body uint64, record []byte) {
	w := m.watching(index)
	if w == nil {
		return
	}
	if s, err := sns.ParseStored(record); err == nil && isInternalTopic(sns.TopicKey{Name: s.Message.TopicARN}) { //nolint:forbidigo // the field, not the function
		w.step(Step{Kind: stepStored, Body: body, MessageID: sqs.MessageID(s.Message.ID)})
	}
}

var removalSteps = [...]StepKind{sqs.ByRetention: StepExpired, sqs.ByPurge: StepPurged, sqs.ByQueueDeletion: StepQueueDeleted}

// removed tells of messages that went without a delete.
func (m *Machine) removed(index uint64, e sqs.Event) {
	if w := m.watching(index); w != nil {
		w.step(Step{Kind: removalSteps[e.Removal.Cause], Queue: e.Queue, Removal: *e.Removal})
	}
}

// published tells of the entries of a batch, after the copies that they have made at once.
func (w *watch) published(batch sns.PublishBatch, result sns.PublishBatchResult) {
	for i, e := range result.Entries {
		s := Step{Kind: StepPublished, Topic: batch.Topic, Body: e.Body, MessageID: sqs.MessageID(e.MessageID)}
		if e.MessageID != batch.Entries[i].MessageID {
			s.Kind = StepDuplicate
		}
		w.step(s)
	}
}
