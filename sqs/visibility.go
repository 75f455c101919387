package sqs

import "time"

// ChangeMessageVisibilityBatch changes the visibility timeouts of received messages.
type ChangeMessageVisibilityBatch struct {
	Queue   QueueKey
	Entries []VisibilityEntry
}

// VisibilityEntry hides the message of Receipt for Timeout from now on.
type VisibilityEntry struct {
	Receipt Receipt
	Timeout time.Duration // 0–12 h
}

// Target implements Command.
func (c ChangeMessageVisibilityBatch) Target() QueueKey { return c.Queue }

func (c ChangeMessageVisibilityBatch) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	r := BatchResult{Errors: make([]*Error, len(c.Entries))}
	wake, released := q.wake(at.Now, q.inFlightLimit(at.Rules)), false
	for i := range c.Entries {
		if c.Entries[i].Receipt.Incarnation != q.incarnation {
			r.Errors[i] = foreignHandle()
			continue
		}
		visible, err := q.changeVisibility(at.Now, &c.Entries[i])
		r.Errors[i] = err
		released = released || visible
	}
	if !released && q.wake(at.Now, q.inFlightLimit(at.Rules)) >= wake {
		return r, nil, nil
	}
	return r, []Event{{Kind: MessagesAvailable, Queue: q.key}}, nil
}

// changeVisibility restarts a message's visibility timeout, even if the message is currently visible, and reports
// whether it is visible afterwards. Any handle of the message is accepted, even one from an earlier receive (AWS
// recordings test_change_message_visibility_after_visibility_timeout_expiration,
// test_terminate_visibility_timeout_after_receive).
func (q *standardQueue) changeVisibility(now Time, e *VisibilityEntry) (visible bool, err *Error) {
	m := &q.messages
	slot, ok := m.record(e.Receipt.Sequence)
	if !ok || m.records.at(slot).sentAt <= q.cutoff(now) {
		return false, messageGone()
	}
	q.activity.noteChange(m.records.outdates(slot, e.Receipt, now))
	if e.beyondLimit(now) {
		return false, hiddenTooLong(e.Timeout)
	}
	visibleAt := now.WindowEnd(e.Timeout)
	if visibleAt <= now {
		m.finish(slot, e.Receipt, now)
	}
	m.lift(slot)
	m.settle(slot, now, visibleAt)
	return visibleAt <= now, nil
}

// changeVisibility restarts a message's visibility timeout. In a FIFO queue, the receipt handle must still be valid.
func (q *fifoQueue) changeVisibility(now Time, e *VisibilityEntry) (visible bool, err *Error) {
	slot, ok, err := q.live(now, e.Receipt)
	q.activity.noteChange(err != nil)
	switch {
	case err != nil:
		return false, err
	case !ok:
		return false, messageGone()
	case e.beyondLimit(now):
		return false, hiddenTooLong(e.Timeout)
	}
	f := q.fifo
	r := f.records.at(slot)
	id := r.group
	f.attempts.drop(r.sequence)
	f.unfile(id)
	f.hide(slot, now.WindowEnd(e.Timeout))
	f.file(id)
	return e.Timeout == 0, nil
}

// beyondLimit reports whether the entry would keep the message in flight for more than MaxVisibilityTimeout in total.
// AWS measures from the receive that issued this handle, in whole seconds.
func (e *VisibilityEntry) beyondLimit(now Time) bool {
	elapsed := now.Sub(e.Receipt.ReceivedAt).Truncate(time.Second)
	return elapsed+e.Timeout > MaxVisibilityTimeout
}

// Holds reports whether a receipt is still valid: its visibility timeout has not ended, and the message was not
// deleted, moved or received again. It is read-only.
func (s *State) Holds(key QueueKey, receipt Receipt, now Time) bool {
	q := s.queues[key]
	return q != nil && !q.damaged && q.incarnation == receipt.Incarnation && q.holds(now, receipt)
}

func (q *queue) holds(now Time, receipt Receipt) bool {
	_, ok, _ := q.live(now, receipt)
	return ok
}

// live returns the slot of a receipt's message, with the same rules as fifoQueue.live.
func (q *standardQueue) live(now Time, receipt Receipt) (slot uint32, ok bool, err *Error) {
	m := &q.messages
	slot, ok = m.record(receipt.Sequence)
	if !ok || m.records.at(slot).sentAt <= q.cutoff(now) {
		return 0, false, nil
	}
	if m.records.outdates(slot, receipt, now) {
		return 0, false, expiredHandle()
	}
	return slot, true, nil
}
