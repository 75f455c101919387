package sqs

import (
	"time"

	"holdfast.internal/pure/dedup"
)

// fifo is the message store of a FIFO queue. It delivers the messages of each group in order, and blocks a group while
// the group's first message, its head, is in flight.
//
// Every message is a record from the time it is sent, linked into its group's chain, so finding the next one is O(1).
// Runs, as in a standard queue, would save less memory than the deduplication IDs take anyway. A record is fresh until
// its first receive. A record that was moved here from another queue is never fresh.
//
// A receive picks the group whose head has been available longest, takes its visible messages from the head on, and
// continues with the next group. Nothing is re-indexed as time passes. A record keeps its visibleAt after the
// visibility timeout ends, and the field then means "visible since". DelaySeconds is added on lookup, so a new value
// applies to existing messages, as in AWS. Readers therefore compare timestamps, and messages need no tick but expiry.
//
// Invariants:
//   - Enqueue times never decrease with sequence numbers, because a moved message is enqueued again. The orders fresh
//     and held therefore serve both receipt handles and expiry.
//   - Only the first ten messages of a group can have a visibleAt, because a receive takes a prefix of at most ten and
//     removals only shorten it. A group's latest visibility deadline is therefore found in ten steps.
//   - A group with messages is in exactly one of groups.fresh, groups.back and parking.groups. Its rank depends on its
//     records, so code that changes a group must call unfile first and file afterwards.
//   - Either all messages of a receive attempt have the deadline that it records, or the attempt is dropped.
type fifo struct {
	records   records
	chains    chains // links each record to its neighbors in its group
	fresh     order  // records that were never received or moved, by sequence number
	held      order  // records that were received or moved, by sequence number
	deadlines order  // records that were ever in flight, by visibility deadline (past or future)
	locks     order  // group heads that were received, by time of first receive
	poison    poison
	groups    groups
	parking   *parking // nil while no group is parked
	origins   names[origin]
	sooner    bool // set when a group becomes available, or will do so earlier than before

	dedup    dedup.Set
	attempts attempts
}

// isFresh reports whether a record was neither received here nor moved here. An uncounted
// receive leaves firstReceivedAt set.
func (r *record) isFresh() bool { return r.received == 0 && r.movedAt == 0 && r.firstReceivedAt == 0 }

func (f *fifo) bySequence(slot uint32) rank { return rank{sequence: f.records.at(slot).sequence} }

func (f *fifo) byDeadline(slot uint32) rank {
	r := f.records.at(slot)
	return rank{at: r.visibleAt, sequence: r.sequence}
}

// bySend returns the order by sequence number that holds r: fresh or held.
func (f *fifo) bySend(r *record) *order {
	if r.isFresh() {
		return &f.fresh
	}
	return &f.held
}

// rankOf returns the sort key of a group with the given first message: the time at which that message is available,
// then its sequence number. For a fresh message, the time excludes the queue's delay, which is added on lookup.
func rankOf(head *record) rank {
	switch {
	case head.visibleAt != 0:
		return rank{at: head.visibleAt, sequence: head.sequence}
	case head.movedAt != 0:
		return rank{at: head.movedAt, sequence: head.sequence}
	}
	return rank{at: head.sentAt, sequence: head.sequence}
}

// add appends a message to the named group.
func (f *fifo) add(r record, name string) {
	id := f.groups.use(name)
	r.group = id
	alone := f.groups.at(id).head == 0
	f.enter(r)
	if alone {
		f.file(id)
	}
}

// enter appends a record to its group. The caller must already hold a reference to the group's name, and must call file
// if the group was empty.
func (f *fifo) enter(r record) {
	slot := f.records.add(r)
	f.bySend(&r).add(slot, f.bySequence)
	if r.visibleAt != 0 {
		f.deadlines.add(slot, f.byDeadline)
	}
	g := f.groups.at(r.group)
	f.chains.set(slot, neighbours{prev: g.tail})
	if g.tail == 0 {
		g.head = slot + 1
	} else {
		f.chains.at(g.tail - 1).next = slot + 1
	}
	g.tail = slot + 1
	if g.parked {
		f.countParked(1)
	}
	f.addLock(slot)
	f.poison.add(&f.records, slot)
}

// noteReceive increments a record's receive count and updates the indexes that depend on it.
func (f *fifo) noteReceive(slot uint32, now Time) {
	f.removeLock(slot)
	f.poison.remove(&f.records, slot)
	r := f.records.edit(slot)
	r.received++
	if r.firstReceivedAt == 0 {
		r.firstReceivedAt = now
	}
	f.addLock(slot)
	f.poison.add(&f.records, slot)
}

// file inserts a group into the group orders, undoing unfile. It does nothing for an empty group.
func (f *fifo) file(id uint32) {
	g := f.groups.at(id)
	if g.head == 0 {
		return
	}
	head := f.records.at(g.head - 1)
	before := g.first
	g.first, g.fresh, g.latest = rankOf(head), head.isFresh(), 0
	if g.parked {
		g.first.at = before.at
	} else if before == (rank{}) || g.first.at < before.at {
		f.sooner = true
	}
	for slot := range f.everHidden(id) {
		g.latest = max(g.latest, f.records.at(slot).visibleAt)
		if g.parked {
			f.parking.deadlines.add(slot, f.byDeadline)
		}
	}
	f.heads(g).add(id, f.groups.byFirst)
	if g.latest != 0 {
		f.groups.busy.add(id, f.groups.byLatest)
	}
}

// unfile removes a group from the group orders. Call it before changing the group's first message or any of its
// visibility deadlines, and call file afterwards.
func (f *fifo) unfile(id uint32) {
	g := f.groups.at(id)
	if g.head == 0 {
		return
	}
	f.heads(g).remove(id, f.groups.byFirst)
	if g.latest != 0 {
		f.groups.busy.remove(id, f.groups.byLatest)
	}
	if g.parked {
		for slot := range f.everHidden(id) {
			f.parking.deadlines.remove(slot, f.byDeadline)
		}
	}
}

// heads returns the order that holds g: that of parked groups, of groups with a fresh head, or of the rest.
func (f *fifo) heads(g *group) *order {
	switch {
	case g.parked:
		return &f.parking.groups
	case g.fresh:
		return &f.groups.fresh
	}
	return &f.groups.back
}

// remove deletes a record. The caller must call unfile on its group first, and file afterwards.
func (f *fifo) remove(slot uint32) {
	r := f.records.at(slot)
	f.bySend(r).remove(slot, f.bySequence)
	if r.visibleAt != 0 {
		f.deadlines.remove(slot, f.byDeadline)
	}
	f.attempts.drop(r.sequence)
	f.removeLock(slot)
	f.poison.remove(&f.records, slot)
	g, l := f.groups.at(r.group), *f.chains.at(slot)
	if l.prev == 0 {
		g.head = l.next
	} else {
		f.chains.at(l.prev - 1).next = l.next
	}
	if l.next == 0 {
		g.tail = l.prev
	} else {
		f.chains.at(l.next - 1).prev = l.prev
		f.addLock(l.next - 1)
	}
	if g.parked {
		f.countParked(-1)
		g.headChanged = g.headChanged || l.prev == 0
	}
	if g.head == 0 {
		*g = group{}
	}
	f.groups.names.release(r.group)
	f.origins.release(r.origin)
	f.records.remove(slot)
}

// tidy releases large allocations once the queue is empty.
func (f *fifo) tidy() {
	if f.records.used > 0 {
		return
	}
	if len(f.chains.pages) > 1 {
		f.chains = chains{}
	}
	if len(f.groups.all) > keptCapacity {
		f.groups.all = nil
	}
}

// hide sets a record's visibility deadline, which may already have passed. The caller must unfile its group first.
func (f *fifo) hide(slot uint32, visibleAt Time) {
	if r := f.records.at(slot); r.visibleAt != 0 {
		f.deadlines.remove(slot, f.byDeadline)
	}
	f.records.edit(slot).visibleAt = visibleAt
	if visibleAt != 0 {
		f.deadlines.add(slot, f.byDeadline)
	}
}

// inFlight counts the in-flight messages, including those that have expired but were not dropped yet.
func (f *fifo) inFlight(now Time) int {
	return f.deadlines.count - f.deadlines.below(upTo(now), f.byDeadline)
}

// nextDeadline returns the earliest visibility deadline after now, or never.
func (f *fifo) nextDeadline(now Time) Time {
	if slot, ok := f.deadlines.after(upTo(now), f.byDeadline); ok {
		return f.byDeadline(slot).at
	}
	return never
}

// sentUpTo counts the messages in o that were sent at or before t. o must be sorted by sequence number.
func (f *fifo) sentUpTo(o *order, t Time) int {
	return o.until(func(slot uint32) bool { return f.records.at(slot).sentAt > t })
}

// counts returns the numbers of visible, in-flight and delayed messages. A message that is blocked behind an in-flight
// message of its group counts as visible (AWS recording test_fifo_approximate_number_of_messages_not_visible).
func (f *fifo) counts(now, cutoff, window Time) counts {
	c := counts{inFlight: f.inFlight(now)}
	if window > 0 {
		c.delayed = f.fresh.count - f.sentUpTo(&f.fresh, max(now-window, cutoff))
	}
	c.visible = f.fresh.count - f.sentUpTo(&f.fresh, cutoff)
	for slot := range f.held.all {
		r := f.records.at(slot)
		if r.sentAt > cutoff {
			break
		}
		c.visible--
		if r.visibleAt > now {
			c.inFlight--
		}
	}
	c.visible += f.held.count - c.inFlight - c.delayed
	return c
}

// oldest returns the slot of the message that was enqueued first.
func (f *fifo) oldest() (slot uint32, ok bool) {
	slot, ok = f.fresh.first()
	if other, held := f.held.first(); held && (!ok || f.bySequence(other).compare(f.bySequence(slot)) < 0) {
		return other, true
	}
	return slot, ok
}

// oldestArrival returns the enqueue time of the oldest unexpired message, or 0 if there is none.
func (f *fifo) oldestArrival(cutoff Time) Time {
	oldest := never
	for _, o := range []*order{&f.fresh, &f.held} {
		if slot, ok := o.nth(f.sentUpTo(o, cutoff)); ok {
			oldest = min(oldest, f.records.at(slot).sentAt)
		}
	}
	if oldest == never {
		return 0
	}
	return oldest
}

// dropExpired drops the messages sent at or before cutoff. Dropping an in-flight message unblocks its group.
func (f *fifo) dropExpired(cutoff Time, left *steps) (expired dropped) {
	for {
		slot, ok := f.oldest()
		if !ok || f.records.at(slot).sentAt > cutoff || !left.take() {
			break
		}
		expired.add(1, f.records.at(slot).sentAt)
		f.removeFiled(slot)
	}
	f.tidy()
	return expired
}

// removeFiled deletes a record and re-indexes its group, which must currently be in the group orders.
func (f *fifo) removeFiled(slot uint32) {
	id := f.records.at(slot).group
	f.unfile(id)
	f.remove(slot)
	f.file(id)
}

// live returns the slot of a receipt's message. It returns an error if the visibility timeout has ended or the message
// was received again. If the message no longer exists, ok is false and err is nil.
func (q *fifoQueue) live(now Time, receipt Receipt) (slot uint32, ok bool, err *Error) {
	f := q.fifo
	slot, ok = f.held.find(rank{sequence: receipt.Sequence}, f.bySequence)
	if !ok || f.records.at(slot).sentAt <= q.cutoff(now) {
		return 0, false, nil
	}
	if f.records.outdates(slot, receipt, now) {
		return 0, false, expiredHandle()
	}
	return slot, true, nil
}

// delayWindow returns the time from enqueue until a new message is visible. In a FIFO queue, the current DelaySeconds
// also applies to existing messages (SQS API reference, SetQueueAttributes).
func (q *fifoQueue) delayWindow() Time {
	return Time(0).WindowEnd(time.Duration(q.settings.delay) * time.Second)
}
