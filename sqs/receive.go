package sqs

import "time"

// ReceiveMessage returns up to MaxMessages available messages and hides them from other consumers.
type ReceiveMessage struct {
	Queue             QueueKey
	MaxMessages       int           // 1–10
	VisibilityTimeout time.Duration // QueueDefault, or 0–12 h
	// Short is set for a short poll. At a standard queue's in-flight limit, a short poll fails with OverLimit and a
	// long poll is empty.
	Short bool
	// AttemptID is the ReceiveRequestAttemptId of a FIFO receive.
	AttemptID string
}

// ReceiveMessageResult holds the received messages. It is empty if no message was available.
type ReceiveMessageResult struct{ Messages []Received }

// Received is one delivery of one message.
type Received struct {
	Receipt         Receipt
	Body            uint64 // body number, which identifies the stored content
	SentAt          Time
	FirstReceivedAt Time
	ReceiveCount    int // ApproximateReceiveCount, this delivery included
	SequenceNumber  uint64
	// DeadLetterSource is the queue that the message was dead-lettered from, or zero if it is not a dead letter.
	DeadLetterSource QueueKey
	// Redriven is the new ID that a redrive gave the message. If it is zero, the ID stored with the content applies.
	Redriven MessageID
	// Copy describes how to derive the message from shared content, such as a publish. It is zero for unshared content.
	Copy Copy
}

// Receipt identifies one delivery of one message. Clients hold it as an
// opaque, signed receipt handle (raftfsm.Settings.MintHandle).
type Receipt struct {
	Incarnation   uint64 // the queue's incarnation, which distinguishes it from a recreated queue with the same name
	Sequence      uint64 // sequence number of the message in the queue
	ReceiveNumber uint32 // which receive of the message this was, starting at 1
	ReceivedAt    Time   // time of the receive, from which the 12-hour visibility limit counts
}

// Target implements Command.
func (c ReceiveMessage) Target() QueueKey { return c.Queue }

func (ReceiveMessageResult) sqsResult() {}

func (c ReceiveMessage) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	if q.settings.pauseEnd(at.Now) != 0 {
		return ReceiveMessageResult{}, nil, nil
	}
	target, tooOften := s.deadLetters(q)
	d, err := q.receive(at, c, s.steps, target != nil, tooOften)
	events := q.noteExpired(at, d.expired)
	if err != nil {
		return nil, events, err
	}
	events = append(events, d.parked...)
	s.schedule.Note(q, d.upkeepAt)
	if len(d.messages)+len(d.moved) > 0 {
		q.activity.noteReceive(at.Now)
	}
	if len(d.moved) > 0 {
		s.observe(target)
	}
	if d.sooner {
		events = append(events, Event{Kind: MessagesAvailable, Queue: q.key})
	}
	if d.stranded > 0 {
		q.counters.Stranded += uint64(d.stranded)
		events = append(events, Event{Kind: DeadLetterTargetMissing, Queue: q.key})
	}
	if len(d.moved) > 0 && (target != q || !d.sooner) {
		events = append(events, Event{Kind: MessagesAvailable, Queue: target.key})
	}
	return ReceiveMessageResult{Messages: d.messages}, s.deliverDead(at.Now, q, target, d.moved, events), nil
}

// delivery is the outcome of a receive on one queue's message store.
type delivery struct {
	messages []Received
	moved    []movedMessage // messages to add to the dead-letter queue
	parked   []Event        // one event for each group that the receive parked
	expired  dropped        // expired messages that were dropped; set even if the receive fails
	stranded int            // messages delivered again because the dead-letter queue is missing
	sooner   bool           // a message will be available earlier than waiting long polls expect
	upkeepAt Time           // when the receive attempt ID expires; 0 if none was stored
}

func (q *standardQueue) receive(at Moment, c ReceiveMessage, left steps, movable bool, tooOften uint32) (d delivery, err *Error) {
	d.expired = q.messages.advance(at.Now, q.cutoff(at.Now), &left)
	q.messages.calmIdle(at.Now, &left)
	most := c.MaxMessages
	if limit := q.inFlightLimit(at.Rules); limit > 0 {
		room := limit - q.messages.inFlight(at.Now)
		if room <= 0 { // recount exactly, excluding messages that have expired but were not dropped yet
			room = limit - q.counts(at.Now).inFlight
		}
		if room <= 0 && c.Short {
			return d, windowFull(limit)
		}
		most = min(most, room)
	}
	wake := q.messages.wake(at.Now)
	taken, moved, stranded := q.take(at.Now, most, movable, tooOften)
	d = delivery{messages: q.deliver(at.Now, taken, c), moved: moved, stranded: stranded, expired: d.expired}
	d.sooner = q.messages.wake(at.Now) < wake || q.visibleAgain(taken)
	return d, nil
}

// take selects up to most messages for a receive, and removes them from the orders by age. A message that was already
// received tooOften times is removed from the queue and returned in moved, if movable is set. Otherwise it is taken
// like any other message and counted as stranded.
func (q *standardQueue) take(now Time, most int, movable bool, tooOften uint32) (taken []uint32, moved []movedMessage, stranded int) {
	m, cutoff := &q.messages, q.cutoff(now)
	for len(taken) < most {
		slot, ok := m.takeNext(cutoff)
		if !ok {
			break
		}
		often := m.records.at(slot).received >= tooOften
		if !movable || !often {
			taken = append(taken, slot)
			m.hold(slot)
			if often {
				stranded++
			}
			continue
		}
		if len(moved) == maxMoves {
			m.settle(slot, now, 0)
			break
		}
		moved = append(moved, q.pack(slot))
	}
	return taken, moved, stranded
}

// takeNext takes the oldest visible message. Messages that were received tiredAfter times are taken only if there is no
// other. Expired messages that were not dropped yet are never taken.
func (m *messages) takeNext(cutoff Time) (slot uint32, ok bool) {
	if len(m.groups.ids) > 0 {
		return m.takeFair(cutoff)
	}
	var best rank
	id, sent := m.due.first()
	if sent {
		best = m.byHead(id)
		sent = best.at > cutoff
	}
	if slot, ok := m.back.first(); ok {
		if r := m.byAge(slot); r.at > cutoff && (!sent || r.compare(best) < 0) {
			m.lift(slot)
			return slot, true
		}
	}
	if sent {
		return m.pick(id), true
	}
	if slot, ok := m.tired.first(); ok && m.byAge(slot).at > cutoff {
		m.lift(slot)
		return slot, true
	}
	return 0, false
}

// deliver increments the receive counts of the taken messages and starts their visibility timeouts.
func (q *standardQueue) deliver(now Time, taken []uint32, c ReceiveMessage) []Received {
	if len(taken) == 0 {
		return nil
	}
	m := &q.messages
	visibleAt := now.WindowEnd(timeout(c.VisibilityTimeout, q.settings.visibility))
	received := make([]Received, len(taken))
	for i, slot := range taken {
		m.noteReceive(slot)
		r := m.records.edit(slot)
		if r.firstReceivedAt == 0 {
			r.firstReceivedAt = now
		}
		received[i] = Received{
			Receipt: Receipt{
				Incarnation:   q.incarnation,
				Sequence:      r.sequence,
				ReceiveNumber: m.records.receiveNumber(slot),
				ReceivedAt:    now,
			},
			Body:             r.body,
			SentAt:           r.sentAt,
			FirstReceivedAt:  r.firstReceivedAt,
			ReceiveCount:     int(r.carried) + int(r.received),
			DeadLetterSource: m.origins.name(r.origin).source,
			Redriven:         m.origins.name(r.origin).messageID(r.body),
			Copy:             m.origins.name(r.origin).copy,
		}
		m.unhold(slot)
		m.settle(slot, now, visibleAt)
	}
	m.judge(now, taken)
	q.counters.Received += uint64(len(taken))
	return received
}

// visibleAgain reports whether the delivered messages are already visible again because VisibilityTimeout was 0.
func (q *standardQueue) visibleAgain(delivered []uint32) bool {
	return len(delivered) > 0 && !q.messages.records.at(delivered[0]).hidden()
}
