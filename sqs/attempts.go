package sqs

import "time"

// attemptWindow is how long a ReceiveRequestAttemptId can be reused (SQS API reference, ReceiveMessage).
const attemptWindow = 5 * time.Minute

// forgottenAttempts is the maximum number of expired receive attempts that one command removes.
const forgottenAttempts = 20

// attempt records a receive with a ReceiveRequestAttemptId and the messages that it returned. It is discarded once any
// of them is deleted, changed, received again or dropped. It is immutable except for its list links.
type attempt struct {
	id        string
	at        Time
	most      int           // requested maximum number of messages
	timeout   time.Duration // requested visibility timeout
	visibleAt Time          // when the visibility timeout of all its messages expires
	sequences []uint64      // sequence numbers of the returned messages
	repeats   int           // number of other requests that still hold the same receipts

	older, newer *attempt
}

// attempts indexes the receive attempts of a FIFO queue, and links them in a list by age.
type attempts struct {
	byID      map[string]*attempt
	byMessage map[uint64]*attempt // keyed by sequence number
	first     *attempt            // oldest attempt
	last      *attempt
}

// drop discards the attempt, if any, that returned the message with the given sequence number.
func (a *attempts) drop(sequence uint64) {
	if t := a.byMessage[sequence]; t != nil {
		a.remove(t)
	}
}

func (a *attempts) remove(t *attempt) {
	delete(a.byID, t.id)
	for _, sequence := range t.sequences {
		delete(a.byMessage, sequence)
	}
	if t.older == nil {
		a.first = t.newer
	} else {
		t.older.newer = t.newer
	}
	if t.newer == nil {
		a.last = t.older
	} else {
		t.newer.older = t.older
	}
	if a.first == nil {
		*a = attempts{} // release the maps, because Go maps never shrink
	}
}

// add indexes t by its ID and its messages, replacing any earlier attempt with the same ID.
func (a *attempts) add(t *attempt) {
	if old := a.byID[t.id]; old != nil {
		a.remove(old)
	}
	if a.byID == nil {
		a.byID, a.byMessage = make(map[string]*attempt), make(map[uint64]*attempt)
	}
	a.byID[t.id] = t
	for _, sequence := range t.sequences {
		a.byMessage[sequence] = t
	}
	a.link(t)
}

// link inserts t into the list in time order. A repeated attempt keeps its original time, so it may not go last.
func (a *attempts) link(t *attempt) {
	t.older = a.last
	for t.older != nil && t.older.at > t.at {
		t.older = t.older.older
	}
	if t.older == nil {
		t.newer, a.first = a.first, t
	} else {
		t.newer, t.older.newer = t.older.newer, t
	}
	if t.newer == nil {
		a.last = t
	} else {
		t.newer.older = t
	}
}

// forget removes a limited number of expired attempts. The timing of the removal affects no command's result.
func (a *attempts) forget(now Time) {
	for n := 0; n < forgottenAttempts && a.first != nil && a.first.at.WindowEnd(attemptWindow) <= now; n++ {
		a.remove(a.first)
	}
}

// due returns when forget should next run: now if an attempt has already expired, and otherwise when all current
// attempts will have expired.
func (a *attempts) due(now Time) Time {
	switch {
	case a.first == nil:
		return never
	case a.first.at.WindowEnd(attemptWindow) <= now:
		return now
	}
	return a.last.at.WindowEnd(attemptWindow)
}

// remember records a receive that has an attempt ID and left messages in flight. It reports whether it did.
func (a *attempts) remember(now Time, c ReceiveMessage, received []Received, f *fifo) bool {
	if c.AttemptID == "" || len(received) == 0 {
		return false
	}
	t := &attempt{id: c.AttemptID, at: now, most: c.MaxMessages, timeout: c.VisibilityTimeout}
	for i := range received {
		t.sequences = append(t.sequences, received[i].Receipt.Sequence)
	}
	slot, _ := f.held.find(rank{sequence: t.sequences[0]}, f.bySequence)
	t.visibleAt = f.records.at(slot).visibleAt
	if t.visibleAt <= now {
		return false
	}
	a.add(t)
	return true
}

// repeated returns the earlier attempt that a receive repeats. It returns nil if there is none, or if any of that
// attempt's messages has expired.
func (q *fifoQueue) repeated(now Time, c ReceiveMessage) *attempt {
	f := q.fifo
	t := f.attempts.byID[c.AttemptID]
	if t == nil || t.most != c.MaxMessages || t.timeout != c.VisibilityTimeout ||
		now >= t.visibleAt || now >= t.at.WindowEnd(attemptWindow) {
		return nil
	}
	for _, sequence := range t.sequences {
		if slot, _ := f.held.find(rank{sequence: sequence}, f.bySequence); f.records.at(slot).sentAt <= q.cutoff(now) {
			return nil // the message has expired but was not dropped yet
		}
	}
	return t
}

// repeat serves a receive whose attempt ID was used before. It returns the same messages and receipt handles, and
// restarts their visibility timeout without increasing receive counts. It returns nil if the receive is not a repeat.
func (q *fifoQueue) repeat(at Moment, c ReceiveMessage) []Received {
	f, now := q.fifo, at.Now
	t := q.repeated(now, c)
	if t == nil {
		return nil
	}
	again := &attempt{id: t.id, at: t.at, most: t.most, timeout: t.timeout, sequences: t.sequences}
	if at.Version >= ReleaseVersion {
		again.repeats = t.repeats + 1
	}
	again.visibleAt = now.WindowEnd(timeout(c.VisibilityTimeout, q.settings.visibility))
	received := make([]Received, 0, len(t.sequences))
	for _, sequence := range t.sequences {
		slot, _ := f.held.find(rank{sequence: sequence}, f.bySequence)
		id := f.records.at(slot).group
		f.unfile(id)
		f.hide(slot, again.visibleAt)
		f.file(id)
		received = append(received, q.received(slot, t.at))
	}
	if f.attempts.remove(t); again.visibleAt > now {
		f.attempts.add(again)
	}
	return received
}

// Repeats reports whether a receive would repeat an earlier one by its ReceiveRequestAttemptId, and therefore return
// messages even if none is visible. It is read-only.
func (s *State) Repeats(c ReceiveMessage, now Time) bool {
	q := s.queues[c.Queue]
	return c.AttemptID != "" && q != nil && !q.damaged && q.settings.pauseEnd(now) == 0 && q.repeats(now, c)
}

func (q *standardQueue) repeats(Time, ReceiveMessage) bool { return false }

func (q *fifoQueue) repeats(now Time, c ReceiveMessage) bool {
	return q.repeated(now, c) != nil
}
