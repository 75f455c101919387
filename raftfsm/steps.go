package raftfsm

import (
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// StepKind identifies what happened to a message.
type StepKind string

// The kinds of steps. The last three apply to any number of messages in a queue.
const (
	StepPublished    StepKind = "published" // published to a topic; each copy in a queue gets a StepSent
	StepSent         StepKind = "sent"
	StepDuplicate    StepKind = "duplicate" // a send was dropped by deduplication
	StepReceived     StepKind = "received"
	StepChanged      StepKind = "changed"  // the visibility timeout was changed
	StepDeferred     StepKind = "deferred" // like StepChanged, but the receive is not counted
	StepParked       StepKind = "parked"   // the FIFO group that the message heads was parked
	StepUnparked     StepKind = "unparked"
	StepDeleted      StepKind = "deleted"
	StepMoved        StepKind = "moved"
	StepExpired      StepKind = "expired"
	StepPurged       StepKind = "purged"
	StepQueueDeleted StepKind = "queue-deleted"
)

// stepStored notifies a trace that a record of an event was stored. Such a step has no Queue.
const stepStored StepKind = "stored"

// Step is one event in the life of a message, or of many messages in a queue.
type Step struct {
	Index uint64   // index of the log entry
	At    sqs.Time // time of the log entry
	Kind  StepKind
	Queue sqs.QueueKey
	Topic sns.TopicKey // set instead of Queue for a publish
	// Sequence is the message's number in Queue, and Body is the number of its stored content. Both are 0 if the step
	// applies to a whole queue. Body is also 0 for a delete of a message that was already gone.
	Sequence, Body uint64
	Copy           sqs.Copy      // which copy of a publish the message is, as in sqs.Received
	MessageID      sqs.MessageID // set for a send; for other steps, read the ID from Content
	Content        Fetch         // nil when there is no content to read
	GroupID        string        // the FIFO group that was parked or unparked
	ReceiveCount   int           // ApproximateReceiveCount; set for a receive
	// AvailableAt is when the message becomes visible after a send, a receive or a visibility change. It is 0 if the
	// message is already visible.
	AvailableAt sqs.Time
	To          sqs.QueueKey // destination queue of a move
	ToSequence  uint64       // the moved message's sequence number in To
	// Redriven is the message's new ID in To, if a move task gave it one.
	Redriven sqs.MessageID
	ToSentAt sqs.Time    // the moved message's enqueue time in To; 0 if it expired on arrival
	Removal  sqs.Removal // set for an expiry, a purge or the deletion of Queue
}

// Watch registers f to be called for every step, starting with the next entry. A nil f removes the watcher. Because f
// runs with the lock held, it must be quick and must not call the Machine. Without a watcher, steps cost nothing.
func (m *Machine) Watch(f func(Step)) {
	if f == nil {
		m.watcher.Store(nil)
		return
	}
	m.watcher.Store(&f)
}

// watch reports the steps of one command to the watcher. It runs on only one replica, so it recovers its own panics. If
// the command's panic handler saw them, it would mark a queue or topic damaged on that replica alone.
type watch struct {
	*Machine
	tell  func(Step)
	index uint64
	found []sqs.Peeked // the messages that the command refers to, as they were before it ran
}

// watching returns a watch for the entry at index, or nil if no watcher is registered.
func (m *Machine) watching(index uint64) *watch {
	f := m.watcher.Load()
	if f == nil {
		return nil
	}
	return &watch{Machine: m, tell: *f, index: index}
}

// watched is like watching, but also records the messages that c refers to. Call it before c is applied.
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

// message looks up a message, and returns the zero value if it does not exist.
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

// step fills in the index, time and content of s, and passes it to the watcher.
func (w *watch) step(s Step) {
	s.Index, s.At = w.index, w.state.now
	if s.Body != 0 && s.Content == nil {
		s.Content, _ = w.resolve(s.Body, s.Copy)
	}
	w.isolate(w.index, "Watch", func() { w.tell(s) })
}

// result reports the steps of a command that succeeded.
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

// actionSteps maps message actions to step kinds. It omits the actions whose steps are derived from sqs events.
var actionSteps = map[sqs.MessageAction]StepKind{sqs.ActionChangeVisibility: StepChanged, sqs.ActionDefer: StepDeferred}

// changed reports a new visibility timeout of a message.
func (w *watch) changed(kind StepKind, queue sqs.QueueKey, m *sqs.Peeked) {
	w.step(Step{Kind: kind, Queue: queue, Sequence: m.Sequence, Body: m.Body, Copy: m.Copy, AvailableAt: w.message(queue, m.Sequence).AvailableAt})
}

// groupChanged reports the parking or unparking of a FIFO group as a step of the group's first message.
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

// sent reports a step for each accepted entry of a batch. The stored entries have the queue's latest sequence numbers.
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

// moved reports that a message was moved to another queue.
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

// copied reports that a copy of a publish arrived in a queue, or was dropped by the queue's deduplication.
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

// stored reports a newly stored record if it belongs to an event. An event can have several records: one for each
// target whose body is transformed or redriven.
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

// removed reports messages that were removed by expiry, a purge or the deletion of their queue.
func (m *Machine) removed(index uint64, e sqs.Event) {
	if w := m.watching(index); w != nil {
		w.step(Step{Kind: removalSteps[e.Removal.Cause], Queue: e.Queue, Removal: *e.Removal})
	}
}

// published reports a step for each entry of a batch. Copies made in the same log entry have already been reported.
func (w *watch) published(batch sns.PublishBatch, result sns.PublishBatchResult) {
	for i, e := range result.Entries {
		s := Step{Kind: StepPublished, Topic: batch.Topic, Body: e.Body, MessageID: sqs.MessageID(e.MessageID)}
		if e.MessageID != batch.Entries[i].MessageID {
			s.Kind = StepDuplicate
		}
		w.step(s)
	}
}
