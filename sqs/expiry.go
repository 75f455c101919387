package sqs

import "time"

// cutoff is the latest enqueue time whose messages have expired: a message goes
// at its enqueue time plus the MessageRetentionPeriod, wherever it is, and to no
// dead-letter queue (AWS recordings test_message_retention,
// test_message_retention_with_inflight). Retention is not padded.
func (h *header) cutoff(now Time) Time {
	return now.Add(-time.Duration(h.settings.retention) * time.Second)
}

func (q *standardQueue) dropExpired(now Time, left *steps) (expired dropped, freed bool) {
	return q.messages.dropExpired(q.cutoff(now), left), false
}

func (q *fifoQueue) dropExpired(now Time, left *steps) (expired dropped, freed bool) {
	expired = q.fifo.dropExpired(q.cutoff(now), left)
	// A change of DelaySeconds just before may have freed any group, too.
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

// advance does what time alone has brought about until now, as far as the steps
// go: the expired go, leases end, delays end.
func (m *messages) advance(now, cutoff Time, left *steps) dropped {
	expired := m.dropExpired(cutoff, left)
	m.endVisibilityTimeouts(now, left)
	m.endDelays(now, left)
	return expired
}

// dropExpired drops the messages that were sent at the cutoff or before.
func (m *messages) dropExpired(cutoff Time, left *steps) (expired dropped) {
	for _, o := range m.listsByAge() {
		m.dropLists(o, cutoff, left, &expired)
	}
	for _, o := range m.recordsByAge() {
		m.dropRecords(o, cutoff, left, &expired)
	}
	return expired
}

// dropLists drops what has expired from lists. One step takes any number of
// messages of a list, whole chunks at a time.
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

// lateDelays is how many lists with delayed messages a queue may have before pulses
// end their delays, too: whoever counts looks at each list that has come due since.
const lateDelays = maxSteps

// delaysDue is when a pulse is to end delays: some time after they are over, so that
// there is one for many, and never while there are few.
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
