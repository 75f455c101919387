package sqs

// DiscardMessage deletes one visible message without receiving it first. (Not in AWS.)
type DiscardMessage struct {
	Queue    QueueKey
	Sequence uint64 // sequence number of the message in the queue
	Body     uint64 // body number; guards against a recreated queue that reuses the sequence number
}

// Target implements Command.
func (c DiscardMessage) Target() QueueKey { return c.Queue }

func (c DiscardMessage) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	wake := q.wake(at.Now, q.inFlightLimit(at.Rules))
	slot, _, err := q.look(at.Now, c.Sequence, c.Body)
	if err != nil {
		return nil, nil, err
	}
	q.pack(slot) // removes the message; the packed copy is discarded
	q.counters.Deleted++
	return Done{}, q.roomEvent(q.wake(at.Now, q.inFlightLimit(at.Rules)) < wake), nil
}
