package sqs

// MarkMessageDamaged gives up a message that was received at least once and
// whose content is damaged on every node: it is never handed out again. (Not in
// AWS.)
type MarkMessageDamaged struct {
	Queue    QueueKey
	Sequence uint64 // of the message in the queue
	Body     uint64 // number of its content; tells it from one of a queue made anew
}

// Target implements Command.
func (c MarkMessageDamaged) Target() QueueKey { return c.Queue }

// apply takes a message out of its queue that was received at least
// once, in flight or not. One that is gone, or has another body, is left alone: the
// command may come twice, or late.
func (c MarkMessageDamaged) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	full, wake := q.full(at), q.wake(at.Now, q.inFlightLimit(at.Rules))
	lost := q.counters.Lost
	freed := q.lose(c)
	events := q.roomEvent(freed || full && !q.full(at) || q.wake(at.Now, q.inFlightLimit(at.Rules)) < wake)
	if q.counters.Lost > lost {
		events = append(events, Event{Kind: MessageLost, Queue: q.key})
	}
	return Done{}, events, nil
}

func (q *standardQueue) lose(c MarkMessageDamaged) (freed bool) {
	if slot, ok := q.messages.record(c.Sequence); ok && q.messages.records.at(slot).body == c.Body {
		q.messages.lift(slot)
		q.messages.forget(slot)
		q.counters.Lost++
	}
	return false
}

func (q *fifoQueue) lose(c MarkMessageDamaged) (freed bool) {
	f := q.fifo
	slot, ok := f.held.find(rank{sequence: c.Sequence}, f.bySequence)
	if !ok || f.records.at(slot).body != c.Body {
		return false
	}
	f.sooner = false
	f.removeFiled(slot)
	f.tidy()
	q.counters.Lost++
	return f.sooner
}
