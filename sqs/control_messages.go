package sqs

import "time"

// ControlsVersion is the state version that introduced pausing, deferral and parking.
const ControlsVersion = 5

// ControlMessages extends ChangeMessageVisibilityBatch with an action for each entry. Its result is a BatchResult. AWS
// has no such action.
type ControlMessages struct {
	Queue   QueueKey
	Entries []ControlEntry
}

// ControlEntry applies an action to the message that Receipt identifies.
type ControlEntry struct {
	Action  MessageAction
	Receipt Receipt
	Timeout time.Duration // 0–12 h; ignored by ActionDeadLetter and ActionPark
}

// MessageAction is what a consumer does with a message instead of deleting it.
type MessageAction uint8

// All actions except ActionChangeVisibility require that the message is still in flight under the receipt
// (State.Holds).
const (
	// ActionChangeVisibility behaves like an entry of ChangeMessageVisibilityBatch.
	ActionChangeVisibility MessageAction = iota
	// ActionDefer changes the visibility timeout, and excludes this receive from the receive count.
	ActionDefer
	// ActionDeadLetter moves the message to the dead-letter queue.
	ActionDeadLetter
	// ActionPark parks the message's group, and ends the message's visibility timeout.
	ActionPark
)

// Target implements Command.
func (c ControlMessages) Target() QueueKey { return c.Queue }

func (c ControlMessages) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	r := BatchResult{Errors: make([]*Error, len(c.Entries))}
	wake, released := q.wake(at.Now, q.inFlightLimit(at.Rules)), false
	var events []Event
	for i, e := range c.Entries {
		change := VisibilityEntry{Receipt: e.Receipt, Timeout: e.Timeout}
		var caused []Event
		switch {
		case e.Receipt.Incarnation != q.incarnation:
			err = foreignHandle()
		case e.Action == ActionChangeVisibility:
			_, err = q.changeVisibility(at.Now, &change)
		case e.Action == ActionDefer:
			err = q.deferMessage(at.Now, &change)
		case e.Action == ActionDeadLetter:
			caused, err = s.deadLetterMessage(at.Now, q, e.Receipt)
		case e.Action == ActionPark:
			caused, err = q.parkMessage(at.Now, e.Receipt)
		default:
			err = foreignHandle()
		}
		r.Errors[i], events = err, append(events, caused...)
		released = released || err == nil && !q.holds(at.Now, e.Receipt)
	}
	return r, append(events, q.roomEvent(released || q.wake(at.Now, q.inFlightLimit(at.Rules)) < wake)...), nil
}

// heldBy returns the slot of the message that is in flight under receipt, or an error if the receipt is stale.
func (q *queue) heldBy(now Time, receipt Receipt) (slot uint32, err *Error) {
	slot, ok, err := q.live(now, receipt)
	if !ok {
		q.activity.noteChange(err != nil)
		if err == nil {
			err = messageGone()
		}
	}
	return slot, err
}

// deferMessage implements ActionDefer. It is idempotent while the message is in flight under the same receipt.
func (q *queue) deferMessage(now Time, e *VisibilityEntry) *Error {
	slot, err := q.heldBy(now, e.Receipt)
	if err != nil {
		return err
	}
	if e.beyondLimit(now) {
		return hiddenTooLong(e.Timeout)
	}
	q.uncountReceive(slot)
	_, err = q.changeVisibility(now, e)
	return err
}

func (q *standardQueue) uncountReceive(slot uint32) {
	if q.messages.records.isCounted(slot) {
		q.messages.uncount(slot)
	}
}

func (q *fifoQueue) uncountReceive(slot uint32) {
	if q.fifo.records.isCounted(slot) {
		q.fifo.uncount(slot, 1)
	}
}

func (s *State) deadLetterMessage(now Time, q *queue, receipt Receipt) ([]Event, *Error) {
	target, err := s.deadLetterQueue(q)
	if err != nil {
		return nil, err
	}
	slot, err := q.heldBy(now, receipt)
	if err != nil {
		return nil, err
	}
	s.observe(target)
	p := q.packInFlight(now, slot, receipt)
	return s.deliverDead(now, q, target, []movedMessage{p}, target.roomEvent(true)), nil
}

func (q *standardQueue) packInFlight(now Time, slot uint32, receipt Receipt) movedMessage {
	q.messages.finish(slot, receipt, now)
	q.messages.lift(slot)
	return q.pack(slot)
}

// packInFlight removes an in-flight message for a move. It need not be first in its group; the others keep their order.
func (q *fifoQueue) packInFlight(_ Time, slot uint32, _ Receipt) movedMessage { return q.pack(slot) }

func (q *queue) parkMessage(now Time, receipt Receipt) ([]Event, *Error) {
	p, err := q.parkable()
	if err != nil {
		return nil, err
	}
	slot, err := q.heldBy(now, receipt)
	if err != nil {
		return nil, err
	}
	f := p.fifo
	id := f.records.at(slot).group
	f.unfile(id)
	f.hide(slot, now)
	events := p.park(id, now)
	f.file(id)
	return events, nil
}
