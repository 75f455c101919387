package sqs

// DeleteMessageBatch permanently deletes the messages that the receipts identify.
type DeleteMessageBatch struct {
	Queue    QueueKey
	Receipts []Receipt
}

// Target implements Command.
func (c DeleteMessageBatch) Target() QueueKey { return c.Queue }

// apply deletes the messages. A standard queue accepts any receipt handle of a message, even one from an earlier
// receive (AWS recordings test_delete_after_visibility_timeout, test_remove_message_with_old_receipt_handle). A FIFO
// queue accepts only an unexpired handle (AWS recording test_fifo_delete_after_visibility_timeout). Deleting a message
// that is already gone is counted again (SQS developer guide, NumberOfMessagesDeleted).
func (c DeleteMessageBatch) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	full, freed := q.full(at), false
	r := BatchResult{Errors: make([]*Error, len(c.Receipts))}
	for i, receipt := range c.Receipts {
		if receipt.Incarnation != q.incarnation {
			r.Errors[i] = foreignHandle()
			continue
		}
		sooner, err := q.delete(at.Now, receipt)
		r.Errors[i], freed = err, freed || sooner
	}
	return r, q.roomEvent(freed || full && !q.full(at)), nil
}

func (q *standardQueue) delete(now Time, receipt Receipt) (freed bool, err *Error) {
	q.counters.Deleted++
	slot, ok := q.messages.record(receipt.Sequence)
	q.activity.noteDelete(now, receipt, ok && q.messages.records.outdates(slot, receipt, now))
	if ok {
		q.messages.finish(slot, receipt, now)
		q.messages.lift(slot)
		q.messages.forget(slot)
	}
	return false, nil
}

// delete removes a message if its receipt handle is still valid, or if the message is past its retention period.
// Deleting a message that is already gone succeeds and is counted again.
func (q *fifoQueue) delete(now Time, receipt Receipt) (freed bool, err *Error) {
	slot, live, err := q.live(now, receipt)
	q.activity.noteDelete(now, receipt, err != nil)
	if err != nil {
		return false, err
	}
	q.counters.Deleted++
	f, held := q.fifo, live
	if !live {
		slot, held = f.held.find(rank{sequence: receipt.Sequence}, f.bySequence)
	}
	if held {
		f.sooner = false
		f.removeFiled(slot)
		f.tidy()
		freed = f.sooner || !live // an expired message's group counted as available, so long polls need a new wake time
	}
	return freed, nil
}
