package sqs

// StartMessageMoveTask starts a redrive: later ticks move a dead-letter queue's messages elsewhere, as new messages.
type StartMessageMoveTask struct {
	Source QueueKey
	Task   TaskID
	// Destination receives all messages. If it is nil, each message returns to the queue it was dead-lettered from.
	Destination *QueueKey
	// MaxPerSecond is MaxNumberOfMessagesPerSecond, 1–500. 0 means no rate limit.
	MaxPerSecond int
	// Limit is the maximum number of messages to move. 0 means all. (Not in AWS.)
	Limit uint64
}

// Target implements Command.
func (c StartMessageMoveTask) Target() QueueKey { return c.Source }

// apply validates the request in the same order as AWS, then registers the task.
func (c StartMessageMoveTask) apply(s *State, at Moment) (Result, []Event, *Error) {
	if c.Task == (TaskID{}) {
		return nil, nil, noTaskID()
	}
	q, err := s.redriveSource(c.Source, c.Destination)
	if err != nil {
		return nil, nil, err
	}
	if q.isMoving() {
		return nil, nil, Invalid(ReasonTaskRunning)
	}
	if s.activeTasks(c.Source.Account) >= MaxActiveTasks {
		return nil, nil, Invalid(ReasonTooManyTasks, MaxActiveTasks)
	}
	t := moveTask{
		id:           c.Task,
		status:       TaskRunning,
		directed:     c.Destination != nil,
		toMove:       uint64(q.counts(at.Now).visible),
		startedAt:    at.Now,
		limit:        c.Limit,
		maxPerSecond: c.MaxPerSecond,
		pace:         newPace(at.Now, c.MaxPerSecond),
	}
	if t.limit > 0 {
		t.toMove = min(t.toMove, t.limit)
	}
	if t.directed {
		t.destination = *c.Destination
	}
	s.addTask(q, t)
	return Done{}, nil, nil
}

// redriveSource returns the source queue, after checking that its messages may be moved to destination.
func (s *State) redriveSource(source QueueKey, destination *QueueKey) (*queue, *Error) {
	q := s.queues[source]
	switch {
	case q == nil:
		return nil, NoTaskSource()
	case q.damaged:
		return nil, damagedQueue()
	case !s.isDeadLetterQueue(source) && !q.hasNotedMessages():
		return nil, Invalid(ReasonNotADeadLetterQueue)
	}
	return q, s.checkDestination(source, destination)
}

func (s *State) checkDestination(source QueueKey, destination *QueueKey) *Error {
	switch {
	case destination == nil:
		return nil
	case s.queues[*destination] == nil:
		return noResource("DestinationArn")
	case *destination == source:
		return Invalid(ReasonMoveToItself)
	case IsFIFO(destination.Name) != IsFIFO(source.Name):
		return Invalid(ReasonMoveToOtherType)
	}
	return nil
}

// activeTasks counts the active tasks of an account.
func (s *State) activeTasks(account string) (n int) {
	i, _ := s.findMoving(QueueKey{Account: account})
	for _, q := range s.moving[i:] {
		if q.key.Account != account {
			break
		}
		n++
	}
	return n
}
