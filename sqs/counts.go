package sqs

// counts are the numbers of a queue's messages by what they wait for, without
// those that have expired.
type counts struct{ visible, inFlight, delayed int }

// counts counts exactly, whatever advance has left undone, and changes nothing:
// it may run beside other readers. It looks one by one only at lists and hidden
// records that have expired or come due since the last advance.
func (m *messages) counts(now, cutoff Time) counts {
	c := counts{visible: m.ready, delayed: m.delayed}
	for _, o := range m.listsByAge() {
		for id := range o.all {
			if m.byHead(id).at > cutoff {
				break
			}
			c.recount(m.lists.at(id), now, cutoff)
		}
	}
	for id := range m.waiting.all {
		if m.byNext(id).at > now {
			break
		}
		if m.byHead(id).at > cutoff {
			c.recount(m.lists.at(id), now, cutoff)
		}
	}
	ended := m.deadlines.below(upTo(now), m.byDeadline)
	c.inFlight += m.deadlines.count - ended
	c.visible += ended
	for _, o := range m.recordsByAge() {
		if o != &m.inFlightByAge {
			c.visible += o.count - o.below(upTo(cutoff), m.byAge)
		}
	}
	for slot := range m.inFlightByAge.all {
		r := m.records.at(slot)
		switch {
		case r.sentAt > cutoff:
			return c
		case r.visibleAt > now:
			c.inFlight--
		default:
			c.visible--
		}
	}
	return c
}

// recount replaces what m.ready and m.delayed say of a list.
func (c *counts) recount(l *list, now, cutoff Time) {
	due := max(l.passed, l.after(now-l.window).ordinal)
	alive := l.after(cutoff).ordinal
	due = max(due, alive)
	c.visible += int(due-alive) - int(l.passed-l.taken)
	c.delayed += int(l.sent-due) - int(l.sent-l.passed)
}

// inFlight counts the hidden messages, with those that have expired and were not
// dropped yet.
func (m *messages) inFlight(now Time) int {
	return m.deadlines.count - m.deadlines.below(upTo(now), m.byDeadline)
}

// oldestArrival is when the oldest message came into the queue that was received
// less than tiredAfter times and has not expired, hidden or not; 0 if there is
// none. (SQS developer guide, ApproximateAgeOfOldestMessage: in a dead-letter
// queue the age counts from the move.)
func (m *messages) oldestArrival(cutoff Time) Time {
	return m.oldestOf(cutoff, func(uint32) bool { return true })
}

// oldestOf is oldestArrival among the messages of some groups. It looks at maxSteps
// received messages of other groups, and expired ones that were not dropped yet, at
// most: then it leaves out the received messages behind them.
func (m *messages) oldestOf(cutoff Time, counts func(group uint32) bool) Time {
	oldest := never
	for _, o := range m.listsByAge() {
		for id := range o.all {
			l := m.lists.at(id)
			if !counts(l.group) {
				continue
			}
			if p := l.after(cutoff); p.ordinal < l.sent {
				oldest = min(oldest, p.rank.at)
			}
			if l.headRank().at > cutoff {
				break
			}
		}
	}
	left := steps(maxSteps)
	for slot := range m.sequences.all { // in the order of their arrival, the tired ones last
		r := m.records.at(slot)
		if r.tired() || !left.take() {
			break
		}
		if r.sentAt > cutoff && counts(r.group) {
			oldest = min(oldest, r.arrivedAt())
			break
		}
	}
	if oldest == never {
		return 0
	}
	return oldest
}

// available counts the messages that a receive would find, at most limit; none
// when a full window of messages is in flight.
func (q *queue) available(now Time, limit, window int) int {
	if q.atLimit(now, window) {
		return 0
	}
	return min(limit, q.receivable(now))
}

func (q *standardQueue) receivable(now Time) int { return q.counts(now).visible }

func (q *fifoQueue) receivable(now Time) int {
	return q.fifo.groups.available(now, q.delayWindow())
}

func (q *standardQueue) counts(now Time) counts { return q.messages.counts(now, q.cutoff(now)) }

// counts reports parked messages as delayed, so that autoscalers do not add consumers for them.
func (q *fifoQueue) counts(now Time) counts {
	cutoff, window := q.cutoff(now), q.delayWindow()
	c, parked := q.fifo.counts(now, cutoff, window), q.fifo.parkedVisible(now, cutoff, window)
	c.visible -= parked
	c.delayed += parked
	return c
}

func (q *standardQueue) wake(now Time, _ int) Time { return q.messages.wake(now) }

func (q *fifoQueue) wake(now Time, limit int) Time {
	// Whatever the groups of a full queue wait for, nothing is received before a lease ends.
	if q.atLimit(now, limit) {
		return q.fifo.nextDeadline(now)
	}
	return q.fifo.groups.wake(now, q.delayWindow())
}

// known tells a time from never.
func known(t Time) (Time, bool) {
	if t == never {
		return 0, false
	}
	return t, true
}

// wake is the earliest time after now at which a message that is hidden or
// delayed becomes available, or never.
func (m *messages) wake(now Time) Time {
	t := never
	if slot, ok := m.deadlines.after(upTo(now), m.byDeadline); ok {
		t = m.byDeadline(slot).at
	}
	for id := range m.waiting.all {
		l := m.lists.at(id)
		if at := m.byNext(id).at; at > now {
			return min(t, at)
		}
		if p := l.after(now - l.window); p.ordinal < l.sent {
			t = min(t, p.rank.at+l.window)
		}
	}
	return t
}
