package sqs

// GetQueueAttributes asks for all attributes of a queue.
type GetQueueAttributes struct{ Queue QueueKey }

// GetQueueAttributesResult is all that a queue has for attributes. Counts
// leave out messages that have expired.
type GetQueueAttributesResult struct {
	Attributes []Attribute // the settable ones that have a value, canonical, sorted by name
	CreatedAt  Time
	ModifiedAt Time // of the latest change of attributes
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

// SetQueueAttributes changes the given attributes, all or none. Attributes
// are as in CreateQueue; an empty Value clears.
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
	// What has expired must not come back when the retention grows.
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

// changed sets attributes in a copy of the settings of queue key, and checks
// what they say about other queues.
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

// DeduplicatesByContent reports whether a queue has ContentBasedDeduplication. It only reads.
func (s *State) DeduplicatesByContent(key QueueKey) bool {
	q := s.queues[key]
	return q != nil && q.settings.contentBased
}
