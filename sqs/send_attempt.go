package sqs

import "slices"

// SendAttempt is a SendMessageBatch to a standard queue from a client that marks its retries. If another attempt of the
// same call stored an entry within Rules.SendRetryWindow, the result names that message and nothing new is stored.
type SendAttempt struct {
	Batch SendMessageBatch
	Call  CallID
	Retry bool // false for the first attempt of the call
}

// CallID identifies a send call across all its attempts. It is a cryptographic hash that covers the sender and the
// messages, so a client cannot give two different sends the same ID.
type CallID [16]byte

// Target implements Command.
func (c SendAttempt) Target() QueueKey { return c.Batch.Queue }

func (c SendAttempt) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Batch.Queue)
	if err != nil {
		return nil, nil, err
	}
	if at.Rules.SendRetryWindow <= 0 || q.settings.fifo {
		return c.Batch.apply(s, at)
	}
	s.recent.forget(at, forgottenBySend*len(c.Batch.Entries))
	rest, repeats := c.split(&s.recent, at, q)
	result, events, err := rest.apply(s, at)
	if err != nil {
		return nil, nil, err
	}
	sent := result.(SendMessageBatchResult)
	for _, r := range repeats {
		q.counters.Deduplicated++
		sent.Entries = slices.Insert(sent.Entries, r.position, SendResult{MessageID: r.original})
		result = sent
	}
	for i, e := range sent.Entries {
		// Record a first attempt even if it arrived after its retry, so that another first attempt counts as a new
		// call.
		if e.Body != 0 || e.Err == nil && !c.Retry {
			s.recent.add(at, c.entry(q, i), e.MessageID)
		}
	}
	return result, events, nil
}

// repeatedEntry is an entry that another attempt has stored.
type repeatedEntry struct {
	position int
	original MessageID
}

// split separates the entries that still need to be stored from those that another attempt has already stored.
func (c SendAttempt) split(recent *recentSends, at Moment, q *queue) (rest SendMessageBatch, repeats []repeatedEntry) {
	rest = c.Batch
	for i := range c.Batch.Entries {
		if original, ok := recent.original(at, c.entry(q, i)); ok {
			repeats = append(repeats, repeatedEntry{i, original})
		}
	}
	if len(repeats) > 0 {
		rest.Entries = slices.Clone(rest.Entries)
	}
	for _, r := range slices.Backward(repeats) {
		rest.Entries = slices.Delete(rest.Entries, r.position, r.position+1)
	}
	return rest, repeats
}

func (c SendAttempt) entry(q *queue, position int) attemptEntry {
	return attemptEntry{call: c.Call, incarnation: q.incarnation, position: position, retry: c.Retry}
}
