package sqs

import "math"

// maxMoves is the most messages that one receive moves to a dead-letter queue.
const maxMoves = 100

// deadLetters returns where the queue's messages go that were received too
// often, and what too often is. While the target does not exist they stay and
// are delivered on, and so they do when there is no policy: nothing is too often
// then.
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

// deadLetterQueue returns the queue to which a message is dead-lettered on request.
func (s *State) deadLetterQueue(q *queue) (*queue, *Error) {
	switch target, _ := s.deadLetters(q); {
	case target != nil:
		return target, nil
	case q.settings.redriveText == "":
		return nil, Invalid(ReasonNoDeadLetterQueue)
	}
	return nil, Invalid(ReasonDeadLetterQueueMissing, q.settings.redrive.Target.Name)
}

// accept adds a message that was moved from source. Its identity, its content
// and its enqueue time stay (so retention runs on), the shown receive count goes
// on, and the one that RedrivePolicies compare begins anew. The queue's
// DelaySeconds does not apply. In a FIFO queue the message is enqueued anew, at
// the end of its group, and no deduplication id matters. (SQS developer guide,
// dead-letter queues; AWS recording
// test_dead_letter_queue_message_attributes.) It returns the message's sequence
// number here.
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

// deliverDead puts moved messages into the dead-letter queue of q, and appends
// the events of that.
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
