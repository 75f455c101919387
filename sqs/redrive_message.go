package sqs

// RedriveMessage immediately moves one visible message out of a dead-letter queue, as a move task would. (Not in AWS.)
type RedriveMessage struct {
	Source      QueueKey
	Sequence    uint64    // sequence number of the message in the source queue
	Body        uint64    // body number; guards against a recreated queue that reuses the sequence number
	Task        TaskID    // seed for the new message ID, like the ID of a move task; must not be zero
	Destination *QueueKey // see StartMessageMoveTask.Destination
}

// RedriveMessageResult identifies the new message in the destination queue.
type RedriveMessageResult struct {
	To        QueueKey
	Sequence  uint64
	MessageID MessageID
}

// Target implements Command.
func (c RedriveMessage) Target() QueueKey { return c.Source }

func (RedriveMessageResult) sqsResult() {}

// apply moves the message atomically. The command's timestamp decides whether the message is visible.
func (c RedriveMessage) apply(s *State, at Moment) (Result, []Event, *Error) {
	if c.Task == (TaskID{}) {
		return nil, nil, noTaskID()
	}
	q, err := s.redriveSource(c.Source, c.Destination)
	if err != nil {
		return nil, nil, err
	}
	wake := q.wake(at.Now, q.inFlightLimit(at.Rules))
	slot, o, err := q.look(at.Now, c.Sequence, c.Body)
	if err != nil {
		return nil, nil, err
	}
	t := moveTask{id: c.Task, directed: c.Destination != nil}
	if t.directed {
		t.destination = *c.Destination
	}
	target, reason := s.destination(q, &t, o)
	if target == nil {
		q.leave(at.Now, slot)
		return nil, nil, noWayBack(reason)
	}
	move := s.redrive(at.Now, q, slot, target, t.id)
	r := RedriveMessageResult{To: move.To, Sequence: move.ToSequence, MessageID: o.redrivenBy(t.id).messageID(c.Body)}
	events := append(q.roomEvent(q.wake(at.Now, q.inFlightLimit(at.Rules)) < wake), Event{Kind: MessagesAvailable, Queue: move.To})
	return r, append(events, Event{Kind: MessageMoved, Queue: q.key, Move: move}), nil
}

// look finds a visible message by sequence number and lifts it. The caller must then call leave or pack.
func (q *standardQueue) look(now Time, sequence, body uint64) (slot uint32, o origin, err *Error) {
	m := &q.messages
	slot, ok := m.record(sequence)
	if !ok {
		if slot, err = m.reach(now, q.cutoff(now), sequence, body); err == nil {
			o = m.origins.name(m.records.at(slot).origin)
		}
		return slot, o, err
	}
	switch r := m.records.at(slot); {
	case r.sentAt <= q.cutoff(now), r.body != body:
		return 0, o, notThere()
	case r.visibleAt > now:
		return 0, o, Invalid(ReasonMessageInFlight)
	default:
		o = m.origins.name(r.origin)
	}
	m.lift(slot)
	return slot, o, nil
}

// look finds a visible message by sequence number. It need not be first in its group; the others keep their order.
func (q *fifoQueue) look(now Time, sequence, body uint64) (slot uint32, o origin, err *Error) {
	f := q.fifo
	slot, ok := f.held.find(rank{sequence: sequence}, f.bySequence)
	if !ok {
		slot, ok = f.fresh.find(rank{sequence: sequence}, f.bySequence)
	}
	if !ok {
		return 0, o, notThere()
	}
	switch r := f.records.at(slot); {
	case r.sentAt <= q.cutoff(now), r.body != body:
		return 0, o, notThere()
	case r.visibleAt > now:
		return 0, o, Invalid(ReasonMessageInFlight)
	case r.isFresh() && r.sentAt+q.delayWindow() > now:
		return 0, o, Invalid(ReasonMessageDelayed)
	default:
		return slot, f.origins.name(r.origin), nil
	}
}

// reach finds a visible, never-received message and turns it into a lifted record. A list can only be consumed from its
// head, so the messages before it become records too, which receives cannot observe. After maxSteps lists and records,
// reach returns an error, and a retry continues the work.
func (m *messages) reach(now, cutoff Time, sequence, body uint64) (slot uint32, err *Error) {
	left := steps(maxSteps)
	id, at, err := m.holder(cutoff, sequence, &left)
	switch {
	case err != nil:
		return 0, err
	case at.body+(sequence-at.sequence) != body:
		return 0, notThere()
	}
	l := m.lists.at(id)
	if at.sentAt+l.window > now {
		return 0, Invalid(ReasonMessageDelayed)
	}
	m.unfile(id)
	l.pass(l.after(now - l.window))
	m.file(id)
	for left.take() {
		slot = m.pick(id)
		if m.records.at(slot).sequence == sequence {
			return slot, nil
		}
		m.settle(slot, now, 0)
	}
	return 0, farBehind()
}

// holder returns the list and the run that contain the message with the given sequence number.
func (m *messages) holder(cutoff Time, sequence uint64, left *steps) (id uint32, at run, err *Error) {
	for _, o := range m.listsByAge() {
		for id := range o.all {
			if m.byHead(id).sequence > sequence {
				break // the remaining lists start at even higher sequence numbers
			}
			if !left.take() {
				return 0, at, farBehind()
			}
			c := m.lists.at(id).behind(cutoff, sequence-1)
			if r, ok := c.next(); ok && r.sequence <= sequence && sequence < r.sequence+uint64(r.count) {
				return id, r, nil
			}
		}
	}
	return 0, at, notThere()
}
