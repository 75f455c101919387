package sqs

import "time"

// ReceiveMessage hides up to MaxMessages available messages from other
// receivers and returns them.
type ReceiveMessage struct {
	Queue             QueueKey
	MaxMessages       int           // 1–10
	VisibilityTimeout time.Duration // QueueDefault, or 0–12 h
	// Short says that the client does not wait: only then is a full
	// in-flight window an error (OverLimit) rather than an empty answer.
	Short bool
	// AttemptID is the ReceiveRequestAttemptId of a FIFO receive.
	AttemptID string
}

// ReceiveMessageResult is empty when no message is available.
type ReceiveMessageResult struct{ Messages []Received }

// Received is one delivery of one message.
type Received struct {
	Receipt         Receipt
	Body            uint64 // number of its content
	SentAt          Time
	FirstReceivedAt Time
	ReceiveCount    int // ApproximateReceiveCount, this delivery included
	SequenceNumber  uint64
	// DeadLetterSource is the queue from which the message was moved here
	// as a dead letter; zero when it was not.
	DeadLetterSource QueueKey
	// Redriven is the message's id since a move task has made a new message
	// of it; zero when the id is that of the content.
	Redriven MessageID
	// Copy is what the content is to be shown as; zero when it is the message's
	// own.
	Copy Copy
}

// Receipt identifies one delivery of one message. Clients hold it as an
// opaque, signed receipt handle (raftfsm.Settings.MintHandle).
type Receipt struct {
	Incarnation   uint64 // of the queue: a queue made anew under its old name has another
	Sequence      uint64 // of the message in the queue
	ReceiveNumber uint32 // of the delivery; 1 for the first
	ReceivedAt    Time   // where the 12-hour rule counts from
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

// delivery is what a receive has done in its queue.
type delivery struct {
	messages []Received
	moved    []movedMessage // for the dead-letter queue
	parked   []Event        // one for each group
	expired  dropped        // also by a receive that is refused
	stranded int            // messages that were delivered for want of one
	sooner   bool           // something is available earlier than those who wait know
	upkeepAt Time           // when the attempt id is to be forgotten; 0: none is kept
}

func (q *standardQueue) receive(at Moment, c ReceiveMessage, left steps, movable bool, tooOften uint32) (d delivery, err *Error) {
	d.expired = q.messages.advance(at.Now, q.cutoff(at.Now), &left)
	q.messages.calmIdle(at.Now, &left)
	most := c.MaxMessages
	if limit := q.inFlightLimit(at.Rules); limit > 0 {
		room := limit - q.messages.inFlight(at.Now)
		if room <= 0 { // but some may have expired that were not dropped yet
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

// take takes the next messages for a receive out of the orders by age, at most
// most of them. What was received tooOften, if there is somewhere to move it, is
// packed instead, and so is not looked at again in this receive; if there is
// nowhere, it is taken and counted as stranded.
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

// takeNext takes the message of the lowest send order among those that are
// visible, and one that was received tiredAfter times only when there is no
// other. It leaves alone what has expired and was not dropped yet.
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

// deliver counts the receives of the taken messages and hides them.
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

// visibleAgain reports whether messages that were just delivered are visible
// already, after a VisibilityTimeout of 0.
func (q *standardQueue) visibleAgain(delivered []uint32) bool {
	return len(delivered) > 0 && !q.messages.records.at(delivered[0]).hidden()
}
