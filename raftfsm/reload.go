package raftfsm

import "holdfast.internal/sqs"

// Reload returns the outcome of an applied receive with its Bodies pinned again, for a node that did not keep them. It
// omits messages that have left the queue, whose bodies may be gone. It stops at the first message that another
// consumer has since received, because the rest may follow that message in a FIFO group.
func (m *Machine) Reload(queue sqs.QueueKey, o Outcome) Outcome {
	m.mu.RLock()
	defer m.mu.RUnlock()
	received, _ := o.Result.(sqs.ReceiveMessageResult)
	messages := make([]sqs.Received, 0, len(received.Messages))
	for _, r := range received.Messages {
		stored, taken := m.lookUpReceived(queue, r)
		if taken {
			break
		}
		if stored {
			messages = append(messages, r)
		}
	}
	return Outcome{Index: o.Index, Result: sqs.ReceiveMessageResult{Messages: messages}, Bodies: m.pin(messages)}
}

// lookUpReceived reports whether a message is still in its queue, and whether it is in flight from a later receive.
func (m *Machine) lookUpReceived(queue sqs.QueueKey, r sqs.Received) (stored, taken bool) {
	queues, now := m.state.queues, m.state.now
	if queues.Holds(queue, r.Receipt, now) {
		return true, false
	}
	if queues.Damaged(queue) {
		return false, false
	}
	page, _ := queues.Peek(queue, now, sqs.AnyState, r.Receipt.Sequence-1, 1)
	stored = len(page.Messages) == 1 && page.Messages[0].Sequence == r.Receipt.Sequence && page.Messages[0].Body == r.Body
	return stored, stored && page.Messages[0].State == sqs.InFlight
}
