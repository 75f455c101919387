package sqs

// ParkGroup stops delivery from a non-empty group of a FIFO queue. Messages that are in flight stay in flight and can
// still be deleted. The command is idempotent. (Not in AWS.)
type ParkGroup struct {
	Queue   QueueKey
	GroupID string
}

// Target implements Command.
func (c ParkGroup) Target() QueueKey { return c.Queue }

func (c ParkGroup) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	p, err := q.parkable()
	if err != nil {
		return nil, nil, err
	}
	id, ok := p.fifo.groups.names.ids[c.GroupID]
	if !ok {
		return nil, nil, Refuse(ResourceNotFoundException, ReasonNoSuchGroup, c.GroupID)
	}
	p.fifo.unfile(id)
	events := p.park(id, at.Now)
	p.fifo.file(id)
	return Done{}, events, nil
}
