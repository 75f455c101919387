package sqs

// ReleaseVersion is the state version that introduces ReleaseMessages.
const ReleaseVersion = 6

// ReleaseMessages takes back a receive whose messages the broker did not hand to a consumer. It is a
// deferral that also works after the visibility timeout, until the message is received again. Its
// result is a BatchResult, with an error for each message that it leaves alone. (Not in AWS.)
//
// With an AttemptID, it must be applied at most once for each receive.
type ReleaseMessages struct {
	Queue     QueueKey
	AttemptID string // of the receive
	Entries   []ReleaseEntry
}

// ReleaseEntry takes the receive of Receipt out of the receive count, and makes the message visible.
type ReleaseEntry struct {
	Receipt    Receipt
	KeepHidden bool // until its visibility timeout expires
}

// Target implements Command.
func (c ReleaseMessages) Target() QueueKey { return c.Queue }

func (c ReleaseMessages) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	r := BatchResult{Errors: make([]*Error, len(c.Entries))}
	shared, released := q.leaveAttempt(c), false
	for i, e := range c.Entries {
		switch {
		case e.Receipt.Incarnation != q.incarnation:
			r.Errors[i] = foreignHandle()
		case shared && q.holds(at.Now, e.Receipt), !q.release(at.Now, e):
			r.Errors[i] = expiredHandle()
		default:
			released = true
		}
	}
	return r, q.roomEvent(released), nil
}

func (q *standardQueue) release(now Time, e ReleaseEntry) bool {
	m := &q.messages
	slot, ok := m.record(e.Receipt.Sequence)
	if !ok || m.records.at(slot).sentAt <= q.cutoff(now) || m.records.receiveNumber(slot) != e.Receipt.ReceiveNumber {
		return false
	}
	visibleAt := now
	if e.KeepHidden {
		visibleAt = m.records.at(slot).visibleAt
	}
	m.lift(slot)
	q.uncountReceive(slot)
	m.settle(slot, now, visibleAt)
	return true
}

func (q *fifoQueue) release(now Time, e ReleaseEntry) bool {
	f := q.fifo
	slot, ok := f.held.find(rank{sequence: e.Receipt.Sequence}, f.bySequence)
	if !ok || f.records.at(slot).sentAt <= q.cutoff(now) || f.records.receiveNumber(slot) != e.Receipt.ReceiveNumber {
		return false
	}
	f.attempts.drop(e.Receipt.Sequence) // a repetition would not count as a receive
	q.uncountReceive(slot)
	if r := f.records.at(slot); !e.KeepHidden && r.visibleAt > now {
		id := r.group
		f.unfile(id)
		f.hide(slot, now)
		f.file(id)
	}
	return true
}

func (*standardQueue) leaveAttempt(ReleaseMessages) bool { return false }

func (q *fifoQueue) leaveAttempt(c ReleaseMessages) (shared bool) {
	if c.AttemptID == "" || len(c.Entries) == 0 {
		return false
	}
	attempts, first := &q.fifo.attempts, c.Entries[0].Receipt
	t := attempts.byID[c.AttemptID]
	if t == nil || t.at != first.ReceivedAt || attempts.byMessage[first.Sequence] != t {
		return true // a consumer that has the same receipts may have ended the attempt
	}
	if t.repeats == 0 {
		return false
	}
	fewer := *t
	fewer.repeats, fewer.older, fewer.newer = t.repeats-1, nil, nil
	attempts.add(&fewer)
	return true
}
