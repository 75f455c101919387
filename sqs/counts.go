package sqs

// counts holds the number of a queue's messages in each state, excluding expired messages.
type counts struct{ visible, inFlight, delayed int }

// counts returns exact counts, even if advance has work left. It is read-only, so it may run concurrently with other
// readers. It iterates only over lists and in-flight records that expired or became due since the last advance.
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

// recount replaces a list's possibly stale contribution to m.ready and m.delayed with its exact counts at now.
func (c *counts) recount(l *list, now, cutoff Time) {
	due := max(l.passed, l.after(now-l.window).ordinal)
	alive := l.after(cutoff).ordinal
	due = max(due, alive)
	c.visible += int(due-alive) - int(l.passed-l.taken)
	c.delayed += int(l.sent-due) - int(l.sent-l.passed)
}

// inFlight counts the in-flight messages, including expired ones that were not dropped yet.
func (m *messages) inFlight(now Time) int {
	return m.deadlines.count - m.deadlines.below(upTo(now), m.byDeadline)
}

// oldestArrival returns when the oldest message entered the queue, or 0 if there is none. It includes messages that are
// not visible, but not those that have expired or were received tiredAfter times or more. In a dead-letter queue, the
// age counts from the move (SQS developer guide, ApproximateAgeOfOldestMessage).
func (m *messages) oldestArrival(cutoff Time) Time {
	return m.oldestOf(cutoff, func(uint32) bool { return true })
}

// oldestOf is oldestArrival restricted to the groups for which counts returns true. It skips at most maxSteps received
// messages that are expired or in other groups, and ignores any received messages after those.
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
	for slot := range m.sequences.all { // in arrival order, except that those received tiredAfter times come last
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

// available counts the messages that a receive would find, up to limit. It returns 0 if the queue is at its in-flight
// limit (window).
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
	// At the in-flight limit, no group can be received until a visibility timeout expires.
	if q.atLimit(now, limit) {
		return q.fifo.nextDeadline(now)
	}
	return q.fifo.groups.wake(now, q.delayWindow())
}

// known returns t and true, or false if t is the constant never.
func known(t Time) (Time, bool) {
	if t == never {
		return 0, false
	}
	return t, true
}

// wake returns the earliest time after now at which an in-flight or delayed message becomes available, or never.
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
