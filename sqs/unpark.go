package sqs

// maxGroupChanges limits the groups that one command parks or unparks. Each costs up to MaxReceivedMessages steps.
const maxGroupChanges = maxSteps / MaxReceivedMessages

// HeadAction selects what happens to a group's first message when the group is unparked. It applies only to the message
// that was first at the time of parking. If that message is gone or has expired, nothing is removed.
type HeadAction uint8

// The actions deliver the group's first message again, move it to the dead-letter queue, or delete it.
const (
	HeadRetry HeadAction = iota
	HeadDeadLetter
	HeadDelete
)

// UnparkGroup resumes delivery from a parked group, and resets the receive counts of its messages. (Not in AWS.)
type UnparkGroup struct {
	Queue   QueueKey
	GroupID string
	Head    HeadAction
}

// UnparkGroups is UnparkGroup for the next 100 parked groups. To unpark all, start with zero
// After and ParkedUpTo, and copy both from each result into the next command. Groups that are
// parked in the meantime stay parked, so the loop ends. (Not in AWS.)
type UnparkGroups struct {
	Queue      QueueKey
	Head       HeadAction
	After      ParkedCursor
	ParkedUpTo Time // only groups parked by this time are unparked; 0 means the time of the command
}

// UnparkGroupsResult is the result of UnparkGroup and UnparkGroups. For the latter, it includes the cursor to continue.
type UnparkGroupsResult struct {
	Unparked     int
	HeadsRemoved int // first messages that were deleted or dead-lettered
	Skipped      int // groups that stay parked because the head to be removed is in flight
	More         bool
	After        ParkedCursor
	ParkedUpTo   Time
}

// Target implements Command.
func (c UnparkGroup) Target() QueueKey { return c.Queue }

// Target implements Command.
func (c UnparkGroups) Target() QueueKey { return c.Queue }

func (UnparkGroupsResult) sqsResult() {}

func (c UnparkGroup) apply(s *State, at Moment) (Result, []Event, *Error) {
	u, err := s.startUnparking(c.Queue, c.Head, at.Now)
	if err != nil {
		return nil, nil, err
	}
	id, ok := u.fifo.groups.names.ids[c.GroupID]
	if !ok || !u.fifo.groups.at(id).parked {
		return nil, nil, Refuse(ResourceNotFoundException, ReasonGroupNotParked, c.GroupID)
	}
	if !u.unpark(id) {
		return nil, nil, Invalid(ReasonHeadInFlight, c.GroupID)
	}
	return UnparkGroupsResult{Unparked: 1, HeadsRemoved: u.removed}, u.finish(s), nil
}

func (c UnparkGroups) apply(s *State, at Moment) (Result, []Event, *Error) {
	u, err := s.startUnparking(c.Queue, c.Head, at.Now)
	if err != nil {
		return nil, nil, err
	}
	r := UnparkGroupsResult{After: c.After, ParkedUpTo: c.ParkedUpTo}
	if r.ParkedUpTo == 0 {
		r.ParkedUpTo = at.Now
	}
	for {
		id, ok := u.fifo.nextParked(r.After)
		r.More = ok && u.fifo.groups.at(id).first.at <= r.ParkedUpTo
		if !r.More || r.Unparked+r.Skipped == maxGroupChanges {
			r.HeadsRemoved = u.removed
			return r, u.finish(s), nil
		}
		r.After = u.fifo.parkedGroup(id).Cursor()
		if u.unpark(id) {
			r.Unparked++
		} else {
			r.Skipped++
		}
	}
}

// unparking holds the state of one command that unparks groups.
type unparking struct {
	*fifoQueue
	source, target *queue // target is the dead-letter queue, for HeadDeadLetter
	head           HeadAction
	now            Time
	removed        int // number of first messages that were deleted or dead-lettered
	moved          []movedMessage
	events         []Event
}

func (s *State) startUnparking(key QueueKey, head HeadAction, now Time) (u unparking, err *Error) {
	u = unparking{head: head, now: now}
	if u.source, err = s.sound(key); err != nil {
		return u, err
	}
	if u.fifoQueue, err = u.source.parkable(); err == nil && head == HeadDeadLetter {
		u.target, err = s.deadLetterQueue(u.source)
	}
	return u, err
}

// unpark unparks one group and reports whether it did. The group stays parked if its first message would have to be
// removed while in flight, because two consumers could then work on the group at once.
func (u *unparking) unpark(id uint32) bool {
	f := u.fifo
	slot := f.groups.at(id).head - 1
	action := u.head
	if f.groups.at(id).headChanged || f.records.at(slot).sentAt <= u.cutoff(u.now) {
		action = HeadRetry // a later message did not cause the failure, and an expired one must not be dead-lettered
	}
	if action != HeadRetry && f.records.at(slot).visibleAt > u.now {
		return false
	}
	event := u.groupEvent(GroupUnparked, id)
	switch action {
	case HeadDeadLetter:
		u.moved = append(u.moved, u.pack(slot))
		u.removed++
	case HeadDelete:
		u.pack(slot)
		u.removed++
		u.counters.Deleted++
		event.Group.HeadDeleted = true
	}
	if u.held() > 0 && f.groups.at(id).parked { // false if removing the first message emptied the group
		f.unpark(id)
	}
	u.events = append(u.events, event)
	return true
}

// finish adds the dead letters to the dead-letter queue, and returns all events of the command.
func (u *unparking) finish(s *State) []Event {
	events := append(u.events, u.source.roomEvent(len(u.events) > 0)...)
	if len(u.moved) == 0 {
		return events
	}
	s.observe(u.target)
	return s.deliverDead(u.now, u.source, u.target, u.moved, append(events, u.target.roomEvent(true)...))
}
