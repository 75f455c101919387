package raftfsm

import (
	"fmt"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func queueKeyOf(q sns.QueueARN) sqs.QueueKey { return sqs.QueueKey{Account: q.Account, Name: q.Name} }

// Last implements sns.DeadLetters.
func (o outlet) Last(topic sns.TopicKey, queue sns.QueueARN) (uint64, bool) {
	key := queueKeyOf(queue)
	return o.state.queues.LastSequence(key), o.state.reaches(topic, queue) && o.state.queues.Has(key)
}

// List implements sns.DeadLetters.
func (o outlet) List(queue sns.QueueARN, after uint64, limit int) (letters []sns.DeadLetter, next uint64) {
	page, _ := o.state.queues.Peek(queueKeyOf(queue), o.state.now, sqs.AnyState, after, limit)
	for i := range page.Messages {
		m := &page.Messages[i]
		letters = append(letters, sns.DeadLetter{
			Sequence: m.Sequence, Body: m.Body, Subscription: m.Copy.Receiver, Shape: sns.Shape(m.Copy.Shape & shapeMask), Note: m.Copy.Note,
		})
	}
	return letters, page.Next
}

// Take implements sns.DeadLetters.
func (o outlet) Take(queue sns.QueueARN, l sns.DeadLetter) bool {
	_, err := applying{o.Machine}.Apply(sqs.DiscardMessage{Queue: queueKeyOf(queue), Sequence: l.Sequence, Body: l.Body})
	return err == nil
}

// Admits implements sns.DeadLetters.
func (o outlet) Admits(topic sns.TopicKey, queue sns.QueueARN) (sns.Outcome, int) {
	if o.state.queues.Damaged(queueKeyOf(queue)) {
		return sns.QueueBroken, 0
	}
	return o.permits(topic, queue)
}

// Move implements sns.DeadLetters. The message bypasses the deduplication of a FIFO queue, and
// returns to the dead-letter queue if the send panics.
func (o outlet) Move(from, to sns.QueueARN, l sns.DeadLetter) bool {
	legacy := o.state.settings.Version < sqs.CopyDeduplicationVersion
	if !legacy && o.state.queues.Damaged(queueKeyOf(to)) { // an earlier dead letter damaged it after Admits
		return false
	}
	page, _ := o.state.queues.Peek(queueKeyOf(from), o.state.now, sqs.AnyState, l.Sequence-1, 1)
	if len(page.Messages) == 0 || !o.Take(from, l) {
		return false
	}
	m := &page.Messages[0]
	entry := sqs.CopyEntry{Queue: queueKeyOf(to), Copy: m.Copy, Body: m.Body, GroupID: m.GroupID}
	if legacy && sqs.IsFIFO(to.Name) {
		entry.DeduplicationID = fmt.Sprintf("redrive:%d:%d:%d", o.index, m.Body, m.Sequence)
	}
	moved := o.send(entry) == sns.Delivered
	if !moved && !legacy {
		entry.Queue = queueKeyOf(from)
		o.send(entry)
	}
	return moved
}
