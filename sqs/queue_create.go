package sqs

import "slices"

// CreateQueue creates a queue, or succeeds if one with the same name and attributes exists. Attributes must be
// canonical (see Attribute), sorted by name and unique.
type CreateQueue struct {
	Queue      QueueKey
	Attributes []Attribute
	Tags       []Tag // sorted by key
}

// Target implements Command.
func (c CreateQueue) Target() QueueKey { return c.Queue }

func (c CreateQueue) apply(s *State, at Moment) (Result, []Event, *Error) {
	if s.queues[c.Queue] != nil {
		return s.createAgain(at, c)
	}
	if s.isReserved(c.Queue, at) {
		return nil, nil, deletedRecently(at.Rules.DeleteWait)
	}
	fifo := slices.ContainsFunc(c.Attributes, func(a Attribute) bool { return a.Name == FifoQueue && a.Value == "true" })
	if fifo != IsFIFO(c.Queue.Name) {
		return nil, nil, ValidateQueueName(c.Queue.Name, fifo)
	}
	if len(c.Tags) > MaxTags {
		return nil, nil, tooManyTags(c.Queue.Name)
	}
	var settings settings
	settings.reset()
	settings.fifo = fifo
	if err := s.changed(c.Queue, &settings, c.Attributes, at.Version); err != nil {
		return nil, nil, err
	}
	if at.MaxQueues > 0 && s.countQueues(c.Queue.Account) >= at.MaxQueues {
		return nil, nil, Refuse(OverLimit, ReasonTooManyQueues, c.Queue.Account, at.MaxQueues)
	}
	s.lastIncarnation++
	q := &queue{header: header{
		key:         c.Queue,
		incarnation: s.lastIncarnation,
		createdAt:   at.Now,
		modifiedAt:  at.Now,
		settings:    settings,
		tags:        slices.Clone(c.Tags),
	}}
	q.empty()
	s.insert(q)
	return Done{}, nil, nil
}

// countQueues counts the queues of an account, which are contiguous in s.directory.
func (s *State) countQueues(account string) int {
	return s.place(QueueKey{Account: account + "\x00"}) - s.place(QueueKey{Account: account})
}

// createAgain handles CreateQueue for an existing queue. It compares only the attributes in the command with their
// current values (AWS recordings test_create_queue_with_different_attributes_raises_exception,
// test_create_queue_after_modified_attributes). Tags are neither compared nor changed.
func (s *State) createAgain(at Moment, c CreateQueue) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	if _, ok := q.settings.at(at.Now).differing(c.Attributes, at.Version); !ok {
		return Done{}, nil, nil // an ended pause matches PausedUntil 0 here, and its stored end time below
	}
	if name, ok := q.settings.differing(c.Attributes, at.Version); ok {
		return nil, nil, queueExists(name)
	}
	return Done{}, nil, nil
}
