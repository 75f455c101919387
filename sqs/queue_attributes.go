package sqs

// GetQueueAttributes reads all attributes of a queue.
type GetQueueAttributes struct{ Queue QueueKey }

// GetQueueAttributesResult holds all attributes of a queue. The counts exclude expired messages.
type GetQueueAttributesResult struct {
	Attributes []Attribute // settable attributes that have a value, in canonical form, sorted by name
	CreatedAt  Time
	ModifiedAt Time // time of the latest attribute change
	Visible    int
	InFlight   int
	Delayed    int
}

// Target implements Command.
func (c GetQueueAttributes) Target() QueueKey { return c.Queue }

func (GetQueueAttributes) readOnly() {}

func (GetQueueAttributesResult) sqsResult() {}

func (c GetQueueAttributes) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.found(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	n := q.counts(at.Now)
	return GetQueueAttributesResult{
		Attributes: q.settings.at(at.Now).list(),
		CreatedAt:  q.createdAt,
		ModifiedAt: q.modifiedAt,
		Visible:    n.visible,
		InFlight:   n.inFlight,
		Delayed:    n.delayed,
	}, nil, nil
}

// SetQueueAttributes changes attributes atomically. They have the same form as in CreateQueue. An empty Value clears
// the attribute.
type SetQueueAttributes struct {
	Queue      QueueKey
	Attributes []Attribute
}

// Target implements Command.
func (c SetQueueAttributes) Target() QueueKey { return c.Queue }

func (c SetQueueAttributes) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil || len(c.Attributes) == 0 {
		return Done{}, nil, err
	}
	settings := q.settings
	if err := s.changed(q.key, &settings, c.Attributes, at.Version); err != nil {
		return nil, nil, err
	}
	// Drop expired messages first, so that a longer retention period does not bring them back.
	full, left := q.full(at), s.steps
	expired, _ := q.dropExpired(at.Now, &left)
	events := q.noteExpired(at, expired)
	pauseChanged := settings.pauseEnd(at.Now) != q.settings.pauseEnd(at.Now)
	s.unlink(q)
	q.settings, q.modifiedAt = settings, at.Now
	s.link(q)
	expired, freed := q.dropExpired(at.Now, &left)
	events = append(events, q.noteExpired(at, expired)...)
	s.reschedule(q)
	return Done{}, append(events, q.roomEvent(freed || pauseChanged || full && !q.full(at))...), nil
}

// changed applies attributes to settings, which must be a copy of the queue's, and validates a new RedrivePolicy.
func (s *State) changed(key QueueKey, settings *settings, attributes []Attribute, version uint32) *Error {
	if err := settings.change(attributes, version); err != nil {
		return err
	}
	for i := range attributes {
		if attributes[i].Name == RedrivePolicyAttribute && attributes[i].Value != "" {
			return s.checkRedrive(key, settings)
		}
	}
	return nil
}

// DeduplicatesByContent reports whether a queue has ContentBasedDeduplication enabled. It is read-only.
func (s *State) DeduplicatesByContent(key QueueKey) bool {
	q := s.queues[key]
	return q != nil && q.settings.contentBased
}
