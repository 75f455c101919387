package sqs

// maxGroupChanges is the most groups that one command parks or unparks. Each takes up to
// MaxReceivedMessages steps.
const maxGroupChanges = maxSteps / MaxReceivedMessages

// HeadAction is what happens to the first message of a group that is unparked. It applies only
// to the message at which the group was parked: if that has left or expired, nothing is removed.
type HeadAction uint8

// The head is delivered again, moved to the dead-letter queue, or deleted.
const (
	HeadRetry HeadAction = iota
	HeadDeadLetter
	HeadDelete
)

// UnparkGroup releases a parked group, and resets the receive counts of its messages. (Not in AWS.)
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
	ParkedUpTo Time // 0: the time of the command
}

// UnparkGroupsResult tells what an UnparkGroup did, or how far an UnparkGroups got.
type UnparkGroupsResult struct {
	Unparked     int
	HeadsRemoved int // deleted or dead-lettered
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

// unparking is one command that unparks groups.
type unparking struct {
	*fifoQueue
	source, target *queue // target is the dead-letter queue, for HeadDeadLetter
	head           HeadAction
	now            Time
	removed        int // heads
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

// unpark releases a parked group. It does not if the head is to be removed while it is in
// flight, because two consumers would then work on the group.
func (u *unparking) unpark(id uint32) bool {
	f := u.fifo
	slot := f.groups.at(id).head - 1
	action := u.head
	if f.groups.at(id).headChanged || f.records.at(slot).sentAt <= u.cutoff(u.now) {
		action = HeadRetry // a later message is not to blame, and an expired one must not become a dead letter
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
	if u.held() > 0 && f.groups.at(id).parked { // else the head was its last message
		f.unpark(id)
	}
	u.events = append(u.events, event)
	return true
}

// finish delivers the dead letters, and returns all events.
func (u *unparking) finish(s *State) []Event {
	events := append(u.events, u.source.roomEvent(len(u.events) > 0)...)
	if len(u.moved) == 0 {
		return events
	}
	s.observe(u.target)
	return s.deliverDead(u.now, u.source, u.target, u.moved, append(events, u.target.roomEvent(true)...))
}
