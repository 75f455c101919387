package sqs

import "time"

// cutoff returns the latest enqueue time whose messages have expired. A message expires at its enqueue time plus
// MessageRetentionPeriod, even if it is in flight, and is not dead-lettered (AWS recordings test_message_retention,
// test_message_retention_with_inflight). The retention period is not padded for clock drift.
func (h *header) cutoff(now Time) Time {
	return now.Add(-time.Duration(h.settings.retention) * time.Second)
}

func (q *standardQueue) dropExpired(now Time, left *steps) (expired dropped, freed bool) {
	return q.messages.dropExpired(q.cutoff(now), left), false
}

func (q *fifoQueue) dropExpired(now Time, left *steps) (expired dropped, freed bool) {
	expired = q.fifo.dropExpired(q.cutoff(now), left)
	// Report freed if any unparked group exists: the caller may have just changed DelaySeconds, which affects them all.
	return expired, q.fifo.groups.fresh.count+q.fifo.groups.back.count > 0
}

func (q *standardQueue) oldest() Time { return q.messages.oldest() }

func (q *fifoQueue) oldest() Time {
	if slot, ok := q.fifo.oldest(); ok {
		return q.fifo.records.at(slot).sentAt
	}
	return never
}

func (q *standardQueue) advance(now Time, left *steps) (expired dropped, freed bool) {
	return q.messages.advance(now, q.cutoff(now), left), false
}

func (q *fifoQueue) advance(now Time, left *steps) (expired dropped, freed bool) {
	expired = q.fifo.dropExpired(q.cutoff(now), left)
	return expired, expired.count > 0
}

// advance processes the time-driven transitions that are due at now, until the step budget runs out. It drops expired
// messages, ends visibility timeouts and ends delays.
func (m *messages) advance(now, cutoff Time, left *steps) dropped {
	expired := m.dropExpired(cutoff, left)
	m.endVisibilityTimeouts(now, left)
	m.endDelays(now, left)
	return expired
}

// dropExpired drops the messages that were sent at or before cutoff, until the step budget runs out.
func (m *messages) dropExpired(cutoff Time, left *steps) (expired dropped) {
	for _, o := range m.listsByAge() {
		m.dropLists(o, cutoff, left, &expired)
	}
	for _, o := range m.recordsByAge() {
		m.dropRecords(o, cutoff, left, &expired)
	}
	return expired
}

// dropLists drops expired messages from the lists in o. Each list costs one step, because whole chunks are dropped.
func (m *messages) dropLists(o *order, cutoff Time, left *steps, expired *dropped) {
	for {
		id, ok := o.first()
		if !ok || m.byHead(id).at > cutoff || !left.take() {
			return
		}
		m.unfile(id)
		l := m.lists.at(id)
		alive := l.after(cutoff)
		expired.add(alive.ordinal-l.taken, l.headRank().at)
		l.dropTo(alive)
		m.file(id)
		m.dropList(id)
	}
}

func (m *messages) dropRecords(o *order, cutoff Time, left *steps, expired *dropped) {
	for {
		slot, ok := o.first()
		if !ok || m.byAge(slot).at > cutoff || !left.take() {
			return
		}
		expired.add(1, m.byAge(slot).at)
		m.lift(slot)
		m.forget(slot)
	}
}

func (m *messages) endVisibilityTimeouts(now Time, left *steps) {
	for {
		slot, ok := m.deadlines.first()
		if !ok || m.byDeadline(slot).at > now || !left.take() {
			return
		}
		m.lift(slot)
		m.settle(slot, now, 0)
	}
}

// lateDelays is the number of lists with delayed messages above which ticks, and not only receives, end delays. This
// bounds the cost of counting messages, which visits every list that has become due but was not processed yet.
const lateDelays = maxSteps

// delaysDue returns when a tick should process ended delays, or never if at most lateDelays lists have delayed
// messages. The time is one second after the first delay ends, so that one tick handles many lists.
func (m *messages) delaysDue() Time {
	if m.waiting.count <= lateDelays {
		return never
	}
	id, _ := m.waiting.first()
	return m.byNext(id).at.Add(time.Second)
}

func (m *messages) endDelays(now Time, left *steps) {
	for {
		id, ok := m.waiting.first()
		if !ok || m.byNext(id).at > now || !left.take() {
			return
		}
		m.unfile(id)
		l := m.lists.at(id)
		l.pass(l.after(now - l.window))
		m.file(id)
	}
}
