package sqs

// MarkMessageDamaged drops a message whose content is corrupt on every node, so that it is never delivered again. The
// message must have been received at least once. (Not in AWS.)
type MarkMessageDamaged struct {
	Queue    QueueKey
	Sequence uint64 // sequence number of the message in the queue
	Body     uint64 // body number; guards against a recreated queue that reuses the sequence number
}

// Target implements Command.
func (c MarkMessageDamaged) Target() QueueKey { return c.Queue }

// apply removes the message, whether or not it is in flight. It does nothing if the message is gone or has a different
// body number, because the command may be duplicated or arrive late.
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
