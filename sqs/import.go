package sqs

// ImportRedrivePolicy sets a RedrivePolicy like SetQueueAttributes, but does not require the dead-letter queue to
// exist. A policy remains when its dead-letter queue is deleted, so an export can contain such a policy.
type ImportRedrivePolicy struct {
	Queue  QueueKey
	Policy Attribute
}

// Target implements Command.
func (c ImportRedrivePolicy) Target() QueueKey { return c.Queue }

func (c ImportRedrivePolicy) apply(s *State, at Moment) (Result, []Event, *Error) {
	redrive := c.Policy.Redrive
	if c.Policy.Name != RedrivePolicyAttribute || redrive == nil {
		return nil, nil, InvalidValue(RedrivePolicyAttribute)
	}
	if s.queues[redrive.Target] != nil {
		return SetQueueAttributes{Queue: c.Queue, Attributes: []Attribute{c.Policy}}.apply(s, at)
	}
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	if IsFIFO(redrive.Target.Name) != IsFIFO(q.key.Name) {
		return nil, nil, Invalid(ReasonRedriveOtherType, c.Policy.Value)
	}
	s.unlink(q)
	redriveValue{}.set(&q.settings, &c.Policy)
	q.modifiedAt = at.Now
	s.link(q)
	return Done{}, nil, nil
}
