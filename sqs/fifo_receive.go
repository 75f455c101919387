package sqs

// receive never refuses: too many in flight are no error in a FIFO queue
// (SQS developer guide, "Amazon SQS message quotas").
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
	// An expired head may have kept back a group; that does not show in the times.
	d.sooner = f.sooner || q.wake(at.Now, q.inFlightLimit(at.Rules)) < wake || f.groups.available(at.Now, window) > open
	return d, nil
}

// picking takes messages for one receive out of the groups of a FIFO queue.
type picking struct {
	queue     *fifoQueue
	now       Time
	most      int
	movable   bool   // there is somewhere to move what was received tooOften
	tooOften  uint32 // receives
	parkAfter uint32 // receives
	parked    []Event
	taken     []uint32
	moved     []movedMessage
	stranded  int      // taken, although received tooOften
	unfiled   []uint32 // groups
}

// pick takes messages of the first group that is available, in order, until one
// is not visible; then of the next group.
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

// pickOf takes messages of one group, and reports whether another may be tried.
// What was received too often is packed instead, and the next one of the group
// is free. What has expired and was not dropped yet is left alone. A message that has
// reached ParkAfterReceives is not taken, and parks the group if it is the head.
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

// fileAll files the groups again that were looked at.
func (p *picking) fileAll() {
	f := p.queue.fifo
	for _, id := range p.unfiled {
		f.file(id)
	}
	f.tidy()
}

// deliver counts the receives of the taken messages and hides them.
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

// received is the delivery of a record that began at a time.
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
