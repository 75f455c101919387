package sqs

// ReleaseVersion is the state version that introduces ReleaseMessages.
const ReleaseVersion = 6

// ReleaseMessages undoes a receive whose messages the broker did not deliver to a consumer: they become visible, and
// the receive is not counted. Unlike a deferral, it also works after the visibility timeout, until the next receive.
// The result is a BatchResult with an error for each message that was not released. (Not in AWS.)
//
// With an AttemptID, the command must be applied at most once per receive.
type ReleaseMessages struct {
	Queue     QueueKey
	AttemptID string // ReceiveRequestAttemptId of the receive being undone
	Receipts  []Receipt
}

// Target implements Command.
func (c ReleaseMessages) Target() QueueKey { return c.Queue }

func (c ReleaseMessages) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	r := BatchResult{Errors: make([]*Error, len(c.Receipts))}
	shared, released := q.leaveAttempt(c), false
	for i, receipt := range c.Receipts {
		switch {
		case receipt.Incarnation != q.incarnation:
			r.Errors[i] = foreignHandle()
		case shared && q.holds(at.Now, receipt), !q.release(at.Now, receipt):
			r.Errors[i] = expiredHandle()
		default:
			released = true
		}
	}
	return r, q.roomEvent(released), nil
}

func (q *standardQueue) release(now Time, receipt Receipt) bool {
	m := &q.messages
	slot, ok := m.record(receipt.Sequence)
	if !ok || m.records.at(slot).sentAt <= q.cutoff(now) || m.records.receiveNumber(slot) != receipt.ReceiveNumber {
		return false
	}
	m.lift(slot)
	q.uncountReceive(slot)
	m.settle(slot, now, now)
	return true
}

func (q *fifoQueue) release(now Time, receipt Receipt) bool {
	f := q.fifo
	slot, ok := f.held.find(rank{sequence: receipt.Sequence}, f.bySequence)
	if !ok || f.records.at(slot).sentAt <= q.cutoff(now) || f.records.receiveNumber(slot) != receipt.ReceiveNumber {
		return false
	}
	f.attempts.drop(receipt.Sequence) // a retry of the attempt would deliver the message without counting a receive
	q.uncountReceive(slot)
	if r := f.records.at(slot); r.visibleAt > now {
		id := r.group
		f.unfile(id)
		f.hide(slot, now)
		f.file(id)
	}
	return true
}

func (*standardQueue) leaveAttempt(ReleaseMessages) bool { return false }

func (q *fifoQueue) leaveAttempt(c ReleaseMessages) (shared bool) {
	if c.AttemptID == "" || len(c.Receipts) == 0 {
		return false
	}
	attempts, first := &q.fifo.attempts, c.Receipts[0]
	t := attempts.byID[c.AttemptID]
	if t == nil || t.at != first.ReceivedAt || attempts.byMessage[first.Sequence] != t {
		return true // assume shared: a consumer with the same receipts may have ended the attempt
	}
	if t.repeats == 0 {
		return false
	}
	fewer := *t
	fewer.repeats, fewer.older, fewer.newer = t.repeats-1, nil, nil
	attempts.add(&fewer)
	return true
}
