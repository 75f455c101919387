package sqs

// tiredAfter is the receive count at which a message becomes "tired": a standard queue then delivers it only after all
// other messages (SQS developer guide, dead-letter queues; metrics page on ApproximateAgeOfOldestMessage).
const tiredAfter = 3

// steps is the remaining work budget of one command; see maxSteps.
type steps int

func (s *steps) take() bool {
	*s--
	return *s >= 0
}

// messages is the message store of a standard queue. It keeps a large backlog small in memory, bounds the work of each
// command, and yields exact counts at any time.
//
// A message starts in a list. There is one list per combination of group, delay and origin, so enqueue, due and expiry
// times only increase within a list, and only its head needs to be examined. Messages with consecutive numbers and the
// same enqueue time share one 32-byte run. The first receive turns a message into a 64-byte record, which it remains
// until it leaves the queue. A message that is moved here from another queue is a record from the start.
//
// Lists and records are indexed by orders (sorted sequences of IDs), which unlike heaps can count the entries before a
// given time. A receive takes the older of the heads of due and back. It uses tired, the records that were received at
// least tiredAfter times, only if both are empty. If messages have groups, the choice is made per tenant; see fairness.
//
// The passage of time alone changes nothing. Expiry and the ends of delays and visibility timeouts are processed lazily
// by receives and move tasks, at most maxSteps per command (see advance). Otherwise ticks only drop expired messages
// and end delays (see lateDelays). Until then a message stays where it was, so readers must compare timestamps, as
// counts does. Unfinished work affects what the next receive returns, so snapshots keep it.
//
// Invariants:
//   - Every message is either in one list or is one record.
//   - Every record is in sequences. If its visibleAt is not 0, it is also in deadlines and inFlightByAge, and otherwise
//     in one of back and tired. Messages with a group use the due, back and tired orders of fair instead.
//   - An entry's rank must not change while it is in an order. Call unfile before changing a list and file afterwards,
//     and call lift before changing a record and settle afterwards.
//   - Cluster time never decreases (see State.setTime), which keeps every list sorted.
type messages struct {
	lists   lists
	kinds   order // all lists, by origin, delay and group
	due     order // lists whose first message is due, by that message's age
	undue   order // non-empty lists whose first message is still delayed, by that message's age
	waiting order // lists with delayed messages, by the time at which the next one is due
	ready   int   // number of messages in lists that are marked as due
	delayed int   // number of messages in lists that are not yet marked as due

	records       records
	sequences     order // all records, by sequence number, with the tired ones last
	deadlines     order // in-flight records, by visibility deadline
	inFlightByAge order // in-flight records, by age
	back          order // visible records that were received fewer than tiredAfter times, by age
	tired         order // visible records that were received at least tiredAfter times, by age
	poison        poison

	fair *fairness // additional index for messages with a group; nil until there is one

	groups  names[string]
	origins names[origin]
}

func (m *messages) byKind(id uint32) rank {
	l := m.lists.at(id)
	return kindRank(l.window, l.group, l.origin)
}

func kindRank(window Time, group, origin uint32) rank {
	return rank{class: uint64(origin), at: window, sequence: uint64(group)}
}

func (m *messages) byHead(id uint32) rank { return m.lists.at(id).headRank() }

func (m *messages) byNext(id uint32) rank {
	l := m.lists.at(id)
	return rank{at: l.next.at + l.window, sequence: l.next.sequence}
}

func (m *messages) bySequence(slot uint32) rank {
	r := m.records.at(slot)
	return sequenceRank(r.tired(), r.sequence)
}

func sequenceRank(tired bool, sequence uint64) rank {
	if tired {
		return rank{class: 1, sequence: sequence}
	}
	return rank{sequence: sequence}
}

func (m *messages) byAge(slot uint32) rank { return m.records.byAge(slot) }

func (m *messages) byDeadline(slot uint32) rank {
	r := m.records.at(slot)
	return rank{at: r.visibleAt, sequence: r.sequence}
}

// send adds a run of new messages. window is their delay: they become due that long after their enqueue time.
func (m *messages) send(r run, window Time, group string, from origin) {
	name, source := m.groups.use(group), m.origins.use(from)
	id, ok := m.kinds.find(kindRank(window, name, source), m.byKind)
	if ok { // the existing list already holds references to both names
		m.releaseGroup(name)
		m.origins.release(source)
	} else {
		id = m.addList(list{window: window, group: name, origin: source})
	}
	m.pushTo(id, r)
	if name != 0 {
		m.noteSend(name, r.sentAt)
	}
}

func (m *messages) pushTo(id uint32, r run) {
	l := m.lists.at(id)
	if l.window == 0 && !l.empty() {
		l.push(r) // no need to re-index: the list's head and due state stay the same
		m.ready += int(r.count)
		if l.group != 0 {
			m.fair.at(l.group).unread += r.count
		}
		return
	}
	m.unfile(id)
	l.push(r)
	m.file(id)
}

func (m *messages) addList(l list) uint32 {
	id := m.lists.add(l)
	m.kinds.add(id, m.byKind)
	return id
}

// file inserts a list into the orders that receives and expiry search, and adds its messages to the counters.
func (m *messages) file(id uint32) {
	l := m.lists.at(id)
	if !l.empty() {
		if l.passed > l.taken {
			m.dueOrder(l).add(id, m.byHead)
		} else {
			m.undue.add(id, m.byHead)
		}
		if l.sent > l.passed {
			m.waiting.add(id, m.byNext)
		}
		m.ready += int(l.passed - l.taken)
		m.delayed += int(l.sent - l.passed)
	}
	if l.group != 0 {
		m.fileTenant(id)
	}
}

// unfile undoes file. Call unfile before changing a list, and file afterwards.
func (m *messages) unfile(id uint32) {
	l := m.lists.at(id)
	if l.empty() {
		return
	}
	if l.group != 0 {
		m.unfileTenant(id)
	}
	if l.passed > l.taken {
		m.dueOrder(l).remove(id, m.byHead)
	} else {
		m.undue.remove(id, m.byHead)
	}
	if l.sent > l.passed {
		m.waiting.remove(id, m.byNext)
	}
	m.ready -= int(l.passed - l.taken)
	m.delayed -= int(l.sent - l.passed)
}

// dropList removes a list if it is empty. A queue's only list is kept if it has no group, since most queues reuse it.
func (m *messages) dropList(id uint32) {
	l := m.lists.at(id)
	if !l.empty() || l.group == 0 && m.kinds.count == 1 {
		return
	}
	m.kinds.remove(id, m.byKind)
	m.releaseGroup(l.group)
	m.origins.release(l.origin)
	m.lists.remove(id)
	if m.kinds.count <= 1 && len(m.lists.pages) > 1 {
		m.gatherLists()
	}
}

// gatherLists releases the list pages when at most one list is left, and moves that list to a new page.
func (m *messages) gatherLists() {
	last, ok := m.kinds.first()
	if !ok {
		m.lists, m.kinds = lists{}, order{}
		return
	}
	m.unfile(last)
	l := *m.lists.at(last)
	m.lists, m.kinds = lists{}, order{}
	m.file(m.addList(l))
}

// pick turns the first message of a list into a record. The record is only in sequences until the caller calls settle.
func (m *messages) pick(id uint32) (slot uint32) {
	m.unfile(id)
	l := m.lists.at(id)
	r, body := l.pop()
	m.file(id)
	group, from := m.groups.retain(l.group), m.origins.retain(l.origin)
	m.dropList(id)
	return m.enter(record{sequence: r.sequence, body: body, sentAt: r.at, group: group, origin: from})
}

// enter adds a record. The caller must already hold references to its group and origin, and must then call settle.
func (m *messages) enter(r record) (slot uint32) {
	slot = m.records.add(r)
	m.sequences.add(slot, m.bySequence)
	m.poison.add(&m.records, slot)
	return slot
}

// settle indexes a new or lifted record: as in flight if visibleAt is after now, and otherwise as visible.
func (m *messages) settle(slot uint32, now, visibleAt Time) {
	r := m.records.edit(slot)
	if visibleAt > now {
		r.visibleAt = visibleAt
		m.deadlines.add(slot, m.byDeadline)
		m.inFlightByAge.add(slot, m.byAge)
		if r.group != 0 {
			m.noteFlight(r.group, 1)
		}
		return
	}
	r.visibleAt = 0
	m.found(r).add(slot, m.byAge)
	if r.group != 0 {
		m.noteReturn(slot)
	}
}

// lift removes a record from the orders that settle inserted it into. Call it before changing the record.
func (m *messages) lift(slot uint32) {
	r := m.records.at(slot)
	if r.hidden() {
		m.deadlines.remove(slot, m.byDeadline)
		m.inFlightByAge.remove(slot, m.byAge)
		if r.group != 0 {
			m.noteFlight(r.group, -1)
		}
		return
	}
	m.found(r).remove(slot, m.byAge)
	if r.group != 0 {
		m.noteTaken(slot)
	}
}

// found returns the order in which receives look for r while it is visible.
func (m *messages) found(r *record) *order {
	if r.group != 0 {
		return m.foundOf(r)
	}
	if r.tired() {
		return &m.tired
	}
	return &m.back
}

// noteReceive increments a record's receive count. The caller must have called lift.
func (m *messages) noteReceive(slot uint32) {
	again := *m.records.at(slot)
	again.received++
	moves := again.tired() != m.records.at(slot).tired()
	if moves {
		m.sequences.remove(slot, m.bySequence)
		m.poison.remove(&m.records, slot)
	}
	*m.records.edit(slot) = again
	if moves {
		m.sequences.add(slot, m.bySequence)
		m.poison.add(&m.records, slot)
	}
}

// forget deletes a record. The caller must have called lift.
func (m *messages) forget(slot uint32) {
	r := m.records.at(slot)
	m.sequences.remove(slot, m.bySequence)
	m.poison.remove(&m.records, slot)
	m.releaseGroup(r.group)
	m.origins.release(r.origin)
	m.records.remove(slot)
}

// record returns the slot of the record with the given sequence number. It does not find messages that are in lists.
func (m *messages) record(sequence uint64) (slot uint32, ok bool) {
	if slot, ok = m.sequences.find(sequenceRank(false, sequence), m.bySequence); ok {
		return slot, true
	}
	return m.sequences.find(sequenceRank(true, sequence), m.bySequence)
}

// oldest returns the enqueue time of the message that expires first, or never if the queue is empty.
func (m *messages) oldest() Time {
	t := never
	for _, o := range m.listsByAge() {
		if id, ok := o.first(); ok {
			t = min(t, m.byHead(id).at)
		}
	}
	for _, o := range m.recordsByAge() {
		if slot, ok := o.first(); ok {
			t = min(t, m.byAge(slot).at)
		}
	}
	return t
}
