package sqs

import (
	"cmp"
	"slices"
	"sort"
)

// MessageState is the delivery state of a message. The zero value, AnyState, matches every state in a filter.
type MessageState uint8

// The message states, which correspond to a queue's three message counts.
const (
	AnyState MessageState = iota
	Visible               // waiting to be received
	InFlight              // received, and its visibility timeout has not ended
	Delayed               // waiting for its delay to end or its group to be unparked
)

// maxPeekSteps is the maximum number of records that one Peek examines per index, which takes a few milliseconds.
const maxPeekSteps = 10_000

// Peeked holds the metadata of one message, without its content.
type Peeked struct {
	Sequence         uint64 // sequence number of the message in its queue
	Body             uint64 // body number, which identifies the stored content
	State            MessageState
	GroupID          string
	SentAt           Time
	ArrivedAt        Time // when the message was sent or moved to this queue
	AvailableAt      Time // end of the visibility timeout or delay; 0 if neither applies
	FirstReceivedAt  Time // 0: never received
	ReceiveCount     int  // ApproximateReceiveCount
	DeadLetterSource QueueKey
	Redriven         MessageID // see Received.Redriven
	Copy             Copy      // see Received.Copy
	Parked           bool      // the message's group is parked
	HeadChanged      bool      // see ParkedGroup.HeadChanged
}

// PeekResult is one page of messages, in arrival order.
type PeekResult struct {
	Messages []Peeked
	Next     uint64 // cursor to pass as after for the next page
	More     bool   // another page may follow, even if this one is empty
}

// Peek returns up to limit messages in the given state with sequence numbers above after, without receiving them. It
// returns false if the queue does not exist. It is read-only.
//
// A page may be short, because Peek examines at most maxPeekSteps records in each of the queue's two record indexes. It
// also does one binary search per message group whose oldest message is on or before the page.
func (s *State) Peek(key QueueKey, now Time, state MessageState, after uint64, limit int) (PeekResult, bool) {
	q := s.queues[key]
	if q == nil {
		return PeekResult{}, false
	}
	now = max(now, s.now)
	p := peek{now: now, cutoff: q.cutoff(now), state: state, after: after, bound: q.lastSequence, limit: limit}
	q.peek(&p)
	return PeekResult{Messages: p.found, Next: p.bound, More: p.bound < q.lastSequence}, true
}

func (q *standardQueue) peek(p *peek) {
	m := &q.messages
	p.records, p.groups, p.origins = &m.records, &m.groups, &m.origins
	for _, tired := range [...]bool{false, true} {
		p.index(&m.sequences, m.bySequence, sequenceRank(tired, 0).class)
	}
	if p.state != InFlight {
		p.lists(m)
	}
}

func (q *fifoQueue) peek(p *peek) {
	f := q.fifo
	p.records, p.groups, p.origins, p.window = &f.records, &f.groups.names, &f.origins, q.delayWindow()
	p.fifoGroups = &f.groups
	p.index(&f.held, f.bySequence, 0)
	p.index(&f.fresh, f.bySequence, 0)
}

// LastSequence returns the sequence number of a queue's most recently added message, or 0 if none. It is read-only.
func (s *State) LastSequence(key QueueKey) uint64 {
	if q := s.queues[key]; q != nil {
		return q.lastSequence
	}
	return 0
}

// peek holds the state of one Peek call. It collects the matching messages with sequence numbers in (after, bound].
type peek struct {
	now, cutoff  Time
	state        MessageState
	after, bound uint64
	limit        int
	found        []Peeked // sorted by sequence number

	records *records
	groups  *names[string]
	origins *names[origin]
	window  Time // delay of never-received messages; FIFO queues only

	fifoGroups *groups // nil in a standard queue
}

// add inserts a message into the result. Once the page is full, it lowers bound to exclude later messages.
func (p *peek) add(m Peeked) {
	i, _ := slices.BinarySearchFunc(p.found, m.Sequence, func(f Peeked, sequence uint64) int {
		return cmp.Compare(f.Sequence, sequence)
	})
	p.found = slices.Insert(p.found, i, m)
	if len(p.found) > p.limit {
		p.found = p.found[:p.limit]
	}
	if len(p.found) == p.limit {
		p.bound = p.found[p.limit-1].Sequence
	}
}

// index adds the matching records of one rank class of o, which must be sorted by sequence number.
func (p *peek) index(o *order, by ranking, class uint64) {
	at := rank{class: class, sequence: p.after}
	for range maxPeekSteps {
		slot, ok := o.after(at, by)
		if !ok || by(slot).class != class || by(slot).sequence > p.bound {
			return
		}
		at = by(slot)
		r := p.records.at(slot)
		found := p.describe(r)
		if r.sentAt > p.cutoff && (p.state == AnyState || p.state == found.State) {
			p.add(found)
		}
	}
	p.bound = min(p.bound, at.sequence)
	// Messages that another index found beyond the new bound belong on the next page. AnyState pages keep them anyway:
	// redrives act on those pages, so changing their contents would require a new state version.
	if p.state != AnyState {
		p.found = slices.DeleteFunc(p.found, func(m Peeked) bool { return m.Sequence > p.bound })
	}
}

func (p *peek) describe(r *record) Peeked {
	from := p.origins.name(r.origin)
	found := Peeked{
		Sequence: r.sequence, Body: r.body, State: Visible, GroupID: p.groups.name(r.group),
		SentAt: r.sentAt, ArrivedAt: r.arrivedAt(), FirstReceivedAt: r.firstReceivedAt,
		ReceiveCount: int(r.carried) + int(r.received), DeadLetterSource: from.source, Redriven: from.messageID(r.body), Copy: from.copy,
	}
	found.Parked = p.fifoGroups != nil && p.fifoGroups.at(r.group).parked
	found.HeadChanged = found.Parked && p.fifoGroups.at(r.group).headChanged
	switch {
	case r.visibleAt > p.now:
		found.State, found.AvailableAt = InFlight, r.visibleAt
	case r.isFresh() && r.sentAt+p.window > p.now:
		found.State, found.AvailableAt = Delayed, r.sentAt+p.window
	case found.Parked:
		found.State = Delayed
	}
	return found
}

// lists adds the matching messages that were never received, which are stored in lists.
func (p *peek) lists(m *messages) {
	for _, o := range m.listsByAge() {
		for id := range o.all {
			if m.byHead(id).sequence > p.bound {
				break // the remaining lists start at even higher sequence numbers
			}
			l := m.lists.at(id)
			p.list(l, m.groups.name(l.group), m.origins.name(l.origin).copy)
		}
	}
}

func (p *peek) list(l *list, group string, copied Copy) {
	from := p.cutoff
	if p.state == Delayed {
		from = max(from, p.now-l.window)
	}
	c := l.behind(from, p.after)
	for r, ok := c.next(); ok && r.sequence <= p.bound; r, ok = c.next() {
		found := Peeked{State: Visible, GroupID: group, SentAt: r.sentAt, ArrivedAt: r.sentAt, Copy: copied}
		if due := r.sentAt + l.window; due > p.now {
			found.State, found.AvailableAt = Delayed, due
		}
		if p.state == Visible && found.State == Delayed {
			return
		}
		for skipped := max(r.sequence, p.after+1) - r.sequence; skipped < uint64(r.count); skipped++ {
			found.Sequence, found.Body = r.sequence+skipped, r.body+skipped
			if found.Sequence > p.bound {
				return
			}
			p.add(found)
		}
	}
}

// behind returns a cursor at the first run that has a message sent after t with a sequence number above sequence.
func (l *list) behind(t Time, sequence uint64) cursor {
	c := cursor{list: l, started: true}
	ends := func(r *run) bool { return r.sentAt > t && r.sequence+uint64(r.count) > sequence+1 }
	c.chunk = sort.Search(len(l.chunks), func(i int) bool {
		runs := l.chunks[i].runs
		return ends(&runs[len(runs)-1])
	})
	if c.chunk == 0 {
		c.run = int(l.head)
	}
	for c.chunk < len(l.chunks) && !ends(&l.chunks[c.chunk].runs[c.run]) {
		c.run++
	}
	return c
}
