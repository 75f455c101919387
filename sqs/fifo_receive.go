package sqs

// receive never fails: a FIFO queue at its in-flight limit returns no messages rather than an error (SQS developer
// guide, "Amazon SQS message quotas").
func (q *fifoQueue) receive(at Moment, c ReceiveMessage, left steps, movable bool, tooOften uint32) (d delivery, err *Error) {
	f := q.fifo
	f.sooner = false
	window := q.delayWindow()
	wake, open := q.wake(at.Now, q.inFlightLimit(at.Rules)), f.groups.available(at.Now, window)
	d.expired = f.dropExpired(q.cutoff(at.Now), &left)
	f.attempts.forget(at.Now)
	if d.messages = q.repeat(at, c); d.messages == nil {
		most := min(c.MaxMessages, MaxReceivedMessages)
		if limit := q.inFlightLimit(at.Rules); limit > 0 {
			most = min(most, limit-f.inFlight(at.Now))
		}
		p := picking{queue: q, now: at.Now, most: most, movable: movable, tooOften: tooOften, parkAfter: q.parkThreshold(movable, tooOften)}
		p.pick()
		d.messages, d.moved = q.deliver(at.Now, p.taken, c), p.moved
		d.stranded, d.parked = p.stranded, p.parked
		p.fileAll()
		if f.attempts.remember(at.Now, c, d.messages, f) {
			d.upkeepAt = at.Now.WindowEnd(attemptWindow)
		}
	}
	// Dropping an expired head may have unblocked a group. The wake time does not show that, so compare the counts too.
	d.sooner = f.sooner || q.wake(at.Now, q.inFlightLimit(at.Rules)) < wake || f.groups.available(at.Now, window) > open
	return d, nil
}

// picking holds the state of one receive while it selects messages from the groups of a FIFO queue.
type picking struct {
	queue     *fifoQueue
	now       Time
	most      int
	movable   bool   // the queue has a dead-letter queue that exists and is not damaged
	tooOften  uint32 // receive count at which a message is dead-lettered
	parkAfter uint32 // receive count at which a message parks its group
	parked    []Event
	taken     []uint32
	moved     []movedMessage
	stranded  int      // messages that were taken although they were due for dead-lettering
	unfiled   []uint32 // IDs of the groups that pick removed from the group orders
}

// pick takes messages from the longest-available group, up to the first that is not visible, then from the next group.
func (p *picking) pick() {
	groups, window := &p.queue.fifo.groups, p.queue.delayWindow()
	for more := true; more && len(p.taken) < p.most; {
		id, ok := groups.next(p.now, window)
		if !ok {
			return
		}
		p.queue.fifo.unfile(id)
		p.unfiled = append(p.unfiled, id)
		more = p.pickOf(id, window)
	}
}

// pickOf takes messages from one group, and reports whether the receive may continue with another group. A message that
// is due for dead-lettering goes to p.moved instead, which unblocks the next message. An expired message is left in
// place. A message that has reached ParkAfterReceives is not taken, and parks the group if it is the head.
func (p *picking) pickOf(id uint32, window Time) (more bool) {
	f, cutoff := p.queue.fifo, p.queue.cutoff(p.now)
	for at := f.groups.at(id).head; at != 0 && len(p.taken) < p.most; {
		slot := at - 1
		r := f.records.at(slot)
		at = f.chains.at(slot).next
		switch {
		case r.sentAt <= cutoff:
			return false
		case r.visibleAt > p.now, r.isFresh() && r.sentAt+window > p.now:
			return true
		case r.received >= p.parkAfter:
			if f.groups.at(id).head == slot+1 {
				p.parked = append(p.parked, p.queue.park(id, p.now)...)
			}
			return len(p.parked) < maxGroupChanges
		case !p.movable || r.received < p.tooOften:
			p.taken = append(p.taken, slot)
			if r.received >= p.tooOften {
				p.stranded++
			}
		case len(p.moved) == maxMoves:
			return false
		default:
			p.moved = append(p.moved, p.queue.packUnfiled(slot))
		}
	}
	return true
}

// fileAll reinserts the groups that pick removed from the group orders.
func (p *picking) fileAll() {
	f := p.queue.fifo
	for _, id := range p.unfiled {
		f.file(id)
	}
	f.tidy()
}

// deliver increments the receive counts of the taken messages and starts their visibility timeouts.
func (q *fifoQueue) deliver(now Time, taken []uint32, c ReceiveMessage) []Received {
	if len(taken) == 0 {
		return nil
	}
	f := q.fifo
	visibleAt := now.WindowEnd(timeout(c.VisibilityTimeout, q.settings.visibility))
	received := make([]Received, len(taken))
	for i, slot := range taken {
		if r := f.records.at(slot); r.isFresh() {
			f.fresh.remove(slot, f.bySequence)
			f.held.add(slot, f.bySequence)
		} else {
			f.attempts.drop(r.sequence)
		}
		f.hide(slot, visibleAt)
		f.noteReceive(slot, now)
		received[i] = q.received(slot, now)
	}
	q.counters.Received += uint64(len(taken))
	return received
}

// received builds the Received value for a record that was received at the given time.
func (q *fifoQueue) received(slot uint32, at Time) Received {
	r := q.fifo.records.at(slot)
	return Received{
		Receipt: Receipt{
			Incarnation:   q.incarnation,
			Sequence:      r.sequence,
			ReceiveNumber: q.fifo.records.receiveNumber(slot),
			ReceivedAt:    at,
		},
		Body:             r.body,
		SentAt:           r.sentAt,
		FirstReceivedAt:  r.firstReceivedAt,
		ReceiveCount:     int(r.carried) + int(r.received),
		SequenceNumber:   r.sequence,
		DeadLetterSource: q.fifo.origins.name(r.origin).source,
		Redriven:         q.fifo.origins.name(r.origin).messageID(r.body),
		Copy:             q.fifo.origins.name(r.origin).copy,
	}
}
