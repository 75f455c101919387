package sqs

import "math"

// maxMoves is the maximum number of messages that one receive moves to a dead-letter queue.
const maxMoves = 100

// deadLetters returns a queue's dead-letter queue and its maxReceiveCount. target is nil if that queue is missing or
// damaged, in which case messages stay and continue to be delivered. Without a RedrivePolicy, target is nil and the
// count is unlimited.
func (s *State) deadLetters(q *queue) (target *queue, tooOften uint32) {
	if q.settings.redriveText == "" {
		return nil, math.MaxUint32
	}
	tooOften = uint32(q.settings.redrive.MaxReceiveCount)
	target = s.queues[q.settings.redrive.Target]
	if target == nil || target.damaged {
		return nil, tooOften
	}
	return target, tooOften
}

// deadLetterQueue returns the destination for an explicit dead-letter request, or an error if q has no usable one.
func (s *State) deadLetterQueue(q *queue) (*queue, *Error) {
	switch target, _ := s.deadLetters(q); {
	case target != nil:
		return target, nil
	case q.settings.redriveText == "":
		return nil, Invalid(ReasonNoDeadLetterQueue)
	}
	return nil, Invalid(ReasonDeadLetterQueueMissing, q.settings.redrive.Target.Name)
}

// accept adds a dead letter from source, and returns its sequence number in q. The message keeps its ID, content and
// enqueue time, so its retention period continues. The reported receive count continues, but the count that a
// RedrivePolicy checks restarts. DelaySeconds does not apply. In a FIFO queue, the message is enqueued anew at the end
// of its group, without deduplication. (SQS developer guide, dead-letter queues; AWS recording
// test_dead_letter_queue_message_attributes.)
func (q *queue) accept(now Time, p movedMessage, source QueueKey) uint64 {
	q.countReturn(p.origin)
	q.lastSequence++
	r := p.record
	r.sequence = q.lastSequence
	r.movedAt = now
	r.visibleAt = 0
	r.carried += r.received
	r.received = 0
	q.unpack(now, movedMessage{record: r, group: p.group, origin: p.origin.deadLetterOf(source)})
	return r.sequence
}

// deliverDead adds moved messages to q's dead-letter queue, and appends a MessageMoved event for each.
func (s *State) deliverDead(now Time, q, target *queue, moved []movedMessage, events []Event) []Event {
	q.counters.Moved += uint64(len(moved))
	for _, p := range moved {
		sequence := target.accept(now, p, q.key)
		s.expect(target, p.sentAt)
		s.recount(target)
		events = append(events, Event{
			Kind: MessageMoved, Queue: q.key,
			Move: &Move{Sequence: p.sequence, Body: p.body, Copy: p.origin.copy, To: target.key, ToSequence: sequence},
		})
	}
	return events
}
