package sqs

import (
	"iter"
	"math"
)

// parking indexes the parked groups of a FIFO queue. A parked group is in neither groups.fresh nor groups.back, so
// receives and move tasks do not find it.
type parking struct {
	groups    order // parked groups, by time of parking and then the first message's sequence number
	deadlines order // the subset of fifo.deadlines that belongs to parked groups
	messages  int
}

// ParkedGroup is a group of a FIFO queue whose messages are not delivered.
type ParkedGroup struct {
	Name         string
	Since        Time
	Messages     int
	HeadSequence uint64 // sequence number of the group's first message
	HeadReceives int    // times the first message was received from this queue
	HeadChanged  bool   // the message at which the group was parked has left the queue
}

// ParkedCursor is a position among the parked groups of a queue. The zero value is the start.
type ParkedCursor struct {
	Since        Time
	HeadSequence uint64
}

// Cursor returns the position after the group.
func (g ParkedGroup) Cursor() ParkedCursor { return ParkedCursor{g.Since, g.HeadSequence} }

// ParkedGroups returns up to limit parked groups after the cursor, longest-parked first. A group whose first message is
// removed between two calls may appear on both pages. It is read-only.
func (s *State) ParkedGroups(key QueueKey, after ParkedCursor, limit int) (groups []ParkedGroup, more bool) {
	q := s.queues[key]
	if q == nil {
		return nil, false
	}
	p, err := q.parkable()
	if err != nil {
		return nil, false
	}
	for id, ok := p.fifo.nextParked(after); ok; id, ok = p.fifo.nextParked(after) {
		if len(groups) >= limit {
			return groups, true
		}
		g := p.fifo.parkedGroup(id)
		groups, after = append(groups, g), g.Cursor()
	}
	return groups, false
}

func (f *fifo) nextParked(after ParkedCursor) (id uint32, ok bool) {
	if f.parking == nil {
		return 0, false
	}
	return f.parking.groups.after(rank{at: after.Since, sequence: after.HeadSequence}, f.groups.byFirst)
}

func (f *fifo) parkedGroup(id uint32) ParkedGroup {
	g := f.groups.at(id)
	head := f.records.at(g.head - 1)
	return ParkedGroup{
		Name: f.groups.names.name(id), Since: g.first.at, Messages: f.groups.size(id),
		HeadSequence: head.sequence, HeadReceives: int(head.received), HeadChanged: g.headChanged,
	}
}

// oldestUnparked computes Checkup.OldestUnparkedAt. Only groups with a never-received head are sorted by age, so of the
// other groups it examines just the first maxSteps, in order of availability.
func (f *fifo) oldestUnparked() Time {
	oldest, left := never, steps(maxSteps)
	if id, ok := f.groups.fresh.first(); ok {
		oldest = f.groups.byFirst(id).at
	}
	for id := range f.groups.back.all {
		if !left.take() {
			break
		}
		oldest = min(oldest, f.records.at(f.groups.at(id).head-1).sentAt)
	}
	oldest, _ = known(oldest)
	return oldest
}

func (q *standardQueue) parkable() (*fifoQueue, *Error) { return nil, Invalid(ReasonParkNeedsFIFO) }

func (q *fifoQueue) parkable() (*fifoQueue, *Error) { return q, nil }

// parkThreshold returns the receive count at which a group's first message parks the group. If the queue also has a
// dead-letter queue, the lower threshold applies, and parking wins a tie.
func (q *fifoQueue) parkThreshold(movable bool, tooOften uint32) uint32 {
	n := uint32(q.settings.parkAfter)
	if n == 0 || movable && n > tooOften {
		return math.MaxUint32
	}
	return n
}

// park parks a group, unless it is already parked. The caller must call unfile first, and file afterwards.
func (q *fifoQueue) park(id uint32, now Time) []Event {
	f := q.fifo
	if f.groups.at(id).parked {
		return nil
	}
	for slot := range f.everHidden(id) {
		f.attempts.drop(f.records.at(slot).sequence) // otherwise a retried receive would deliver the message
	}
	f.markParked(id, now)
	return []Event{q.groupEvent(GroupParked, id)}
}

// markParked marks a non-empty group as parked. The group must not be in the group orders (see unfile).
func (f *fifo) markParked(id uint32, since Time) {
	g := f.groups.at(id)
	f.removeLock(g.head - 1)
	g.parked, g.first.at = true, since
	f.countParked(f.groups.size(id))
}

// unpark resumes delivery from a parked group, which must be in parking.groups. It resets the receive counts of all its
// messages, because messages that were received together with the failing one were counted too.
func (f *fifo) unpark(id uint32) {
	f.unfile(id)
	g := f.groups.at(id)
	g.parked, g.headChanged = false, false
	f.countParked(-f.groups.size(id))
	f.addLock(g.head - 1)
	for slot := range f.everHidden(id) {
		f.uncount(slot, f.records.at(slot).received)
	}
	f.file(id)
}

// countParked adjusts the number of parked messages. f.parking is allocated only while that number is not zero.
func (f *fifo) countParked(messages int) {
	if f.parking == nil {
		f.parking = &parking{}
	}
	if f.parking.messages += messages; f.parking.messages == 0 {
		f.parking = nil
	}
}

func (q *fifoQueue) groupEvent(kind EventKind, id uint32) Event {
	f := q.fifo
	head := f.records.at(f.groups.at(id).head - 1)
	change := GroupChange{GroupID: f.groups.names.name(id), Sequence: head.sequence, Body: head.body, Copy: f.origins.name(head.origin).copy}
	return Event{Kind: kind, Queue: q.key, Group: &change}
}

// everHidden yields the slots of the group's messages that were ever in flight: at most the first MaxReceivedMessages.
func (f *fifo) everHidden(id uint32) iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		for at := f.groups.at(id).head; at != 0 && f.records.at(at-1).visibleAt != 0; at = f.chains.at(at - 1).next {
			if !yield(at - 1) {
				return
			}
		}
	}
}

// parkedVisible counts the parked messages that fifo.counts includes as visible, that is, those not in flight, delayed
// or expired. It visits the expired messages that were not dropped yet and, if the queue has a delay, every parked
// group and its delayed messages.
func (f *fifo) parkedVisible(now, cutoff, window Time) int {
	p := f.parking
	if p == nil {
		return 0
	}
	n := p.messages - (p.deadlines.count - p.deadlines.below(upTo(now), f.byDeadline))
	for _, o := range [...]*order{&f.fresh, &f.held} {
		for slot := range o.all {
			r := f.records.at(slot)
			if r.sentAt > cutoff {
				break
			}
			if f.groups.at(r.group).parked && r.visibleAt <= now {
				n--
			}
		}
	}
	if window == 0 {
		return n
	}
	for id := range p.groups.all {
		for at := f.groups.at(id).tail; at != 0; at = f.chains.at(at - 1).prev {
			r := f.records.at(at - 1)
			if r.sentAt <= max(now-window, cutoff) {
				break
			}
			if r.isFresh() {
				n--
			}
		}
	}
	return n
}
