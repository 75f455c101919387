package sqs

import "time"

// Parameters of fair queues (SQS developer guide, "Amazon SQS fair queues").
const (
	// A tenant can become noisy when it has at least noisyInFlight messages in flight, and these are more than
	// 1/noisyShare of all in-flight messages of the queue.
	noisyInFlight = 30
	noisyShare    = 10
	// quietAfter is the time without sends after which a noisy tenant becomes quiet again.
	quietAfter = Time(5 * 60 * 1000)
	// workPeriod is the half-life of recorded processing time.
	workPeriod = Time(60 * 1000)
	// longestWork is the longest time that a message can be in flight.
	longestWork = Time(MaxVisibilityTimeout / time.Millisecond)
)

// fairness is the fair-queue index of a standard queue. It tracks tenants, which are the message groups that have
// messages. A message without a group is not indexed here: it counts as a tenant of its own and is never noisy.
//
// A tenant's ID is the ID of its group name in messages.groups, and the tenant exists as long as it has messages.
type fairness struct {
	tenants [][]tenant // paged, indexed by tenant ID

	// Lists and records that have a group use these orders instead of messages.due, messages.back and messages.tired.
	due, back, tired order

	heads    order // due lists of tenants that have more than one, by tenant and first message
	returned order // visible records, by tenant, then tired or not, then age
	quiet    order // quiet tenants with a visible message that is not tired, by that message's age
	weary    order // quiet tenants with a visible tired message (see tiredAfter), by that message's age
	noisy    order // noisy tenants with a visible message, by number of messages in flight
	senders  order // all noisy tenants, by time of latest send

	spent  uint64 // recent processing time of the whole queue, including messages without a group; see tenant.spent
	period uint32
}

// tenant is the fair-queue state of one message group. It determines when the group's messages are received.
type tenant struct {
	fresh, tired place // first visible message that is not tired, and first that is (see tiredAfter)
	sentAt       Time  // time of the latest send
	// spent is the recent processing time in milliseconds, measured from each receive (see messages.finish). It is
	// halved for every workPeriod that has begun since period. Halving is a bit shift, and shifts add up, so it can be
	// applied lazily and still decays a tenant's sum and the queue's sum equally.
	spent    uint64
	period   uint32
	inFlight uint32 // in-flight records, including those that the current receive has taken
	rankedBy uint32 // value of inFlight when the tenant was inserted into fairness.noisy
	returned uint32 // number of the tenant's records in fairness.returned
	unread   uint32 // number of never-received messages, which are stored in lists
	list     uint32 // ID of the tenant's only due list; valid while lists is 1
	lists    uint32 // number of lists with a due message; at most one per delay and origin
	noisy    bool
}

// place is the position of a message in send order. The zero value means no message.
type place struct {
	at       Time
	sequence uint64
}

func (p place) none() bool { return p.sequence == 0 }
func (p place) rank() rank { return rank{at: p.at, sequence: p.sequence} }

func periodOf(now Time) uint32 { return uint32(now / workPeriod) }

// decayed returns the processing time spent, halved once for each period between from and to.
func decayed(spent uint64, from, to uint32) uint64 { return spent >> min(63, to-from) }

const (
	tenantPageBits = 6
	tenantPageSize = 1 << tenantPageBits
)

// at returns the tenant with the given ID, which messages.tenant must already have allocated.
func (f *fairness) at(id uint32) *tenant {
	return &f.tenants[id>>tenantPageBits][id&(tenantPageSize-1)]
}

// tenant returns the tenant of a group, and allocates it on first use.
func (m *messages) tenant(group uint32) *tenant {
	if m.fair == nil {
		m.fair = &fairness{}
	}
	f := m.fair
	for int(group>>tenantPageBits) >= len(f.tenants) {
		capacity := tenantPageSize
		if len(f.tenants) == 0 {
			capacity = 4 // most queues have few groups, if any
		}
		f.tenants = append(f.tenants, make([]tenant, 0, capacity))
	}
	p := &f.tenants[group>>tenantPageBits]
	for int(group&(tenantPageSize-1)) >= len(*p) {
		*p = append(*p, tenant{})
	}
	return f.at(group)
}

func (m *messages) byTenant(id uint32) rank {
	l := m.lists.at(id)
	return rank{class: uint64(l.group), sequence: l.headRank().sequence}
}

// returnClass returns the rank class in fairness.returned of a tenant's visible records, either tired or not.
func returnClass(group uint32, tired bool) uint64 {
	if tired {
		return uint64(group)<<1 | 1
	}
	return uint64(group) << 1
}

func (m *messages) byReturn(slot uint32) rank {
	r := m.records.at(slot)
	return rank{class: returnClass(r.group, r.tired()), at: r.sentAt, sequence: r.sequence}
}

func (f *fairness) byFresh(id uint32) rank { return f.at(id).fresh.rank() }
func (f *fairness) byTired(id uint32) rank { return f.at(id).tired.rank() }

func (f *fairness) byCrowd(id uint32) rank {
	t := f.at(id)
	r := t.fresh.rank()
	if t.fresh.none() {
		r = t.tired.rank()
	}
	r.class = uint64(t.rankedBy)
	return r
}

func (f *fairness) bySend(id uint32) rank {
	return rank{at: f.at(id).sentAt, sequence: uint64(id)}
}

// listsByAge returns the orders that together hold all non-empty lists. Each is sorted by the lists' first messages.
func (m *messages) listsByAge() []*order {
	if m.fair == nil {
		return []*order{&m.due, &m.undue}
	}
	return []*order{&m.due, &m.undue, &m.fair.due}
}

// recordsByAge returns the orders that together hold all records, each sorted by age. inFlightByAge is the first.
func (m *messages) recordsByAge() []*order {
	if m.fair == nil {
		return []*order{&m.inFlightByAge, &m.back, &m.tired}
	}
	return []*order{&m.inFlightByAge, &m.back, &m.tired, &m.fair.back, &m.fair.tired}
}

// dueOrder returns the order that holds l while its first message is due.
func (m *messages) dueOrder(l *list) *order {
	if l.group == 0 {
		return &m.due
	}
	m.tenant(l.group)
	return &m.fair.due
}

// foundOf returns the order by age that holds a visible record with a group.
func (m *messages) foundOf(r *record) *order {
	m.tenant(r.group)
	if r.tired() {
		return &m.fair.tired
	}
	return &m.fair.back
}

// fileTenant adds a list to its tenant's counters and orders. It is the fair-queue part of file.
func (m *messages) fileTenant(id uint32) {
	l := m.lists.at(id)
	t := m.tenant(l.group)
	t.unread += uint32(l.sent - l.taken)
	if l.passed > l.taken {
		switch t.lists {
		case 0:
			t.list = id
		case 1:
			m.fair.heads.add(t.list, m.byTenant)
			m.fair.heads.add(id, m.byTenant)
		default:
			m.fair.heads.add(id, m.byTenant)
		}
		t.lists++
	}
	m.reorder(l.group)
}

// unfileTenant undoes fileTenant. The tenant itself is not re-ranked until the next fileTenant.
func (m *messages) unfileTenant(id uint32) {
	l := m.lists.at(id)
	t := m.fair.at(l.group)
	t.unread -= uint32(l.sent - l.taken)
	if l.passed == l.taken {
		return
	}
	t.lists--
	if t.lists == 0 {
		return
	}
	m.fair.heads.remove(id, m.byTenant)
	if t.lists == 1 {
		t.list, _ = m.fair.heads.after(rank{class: uint64(l.group)}, m.byTenant)
		m.fair.heads.remove(t.list, m.byTenant)
	}
}

// noteReturn updates a record's tenant after the record has become visible.
func (m *messages) noteReturn(slot uint32) {
	group := m.records.at(slot).group
	m.fair.returned.add(slot, m.byReturn)
	m.fair.at(group).returned++
	m.reorder(group)
}

// noteTaken updates a record's tenant when the record stops being visible.
func (m *messages) noteTaken(slot uint32) {
	group := m.records.at(slot).group
	m.fair.returned.remove(slot, m.byReturn)
	m.fair.at(group).returned--
	m.reorder(group)
}

// noteFlight adds change, which may be negative, to a tenant's in-flight count.
func (m *messages) noteFlight(group uint32, change int) {
	m.tenant(group).inFlight += uint32(change)
	m.recount(group)
}

// reorder re-ranks a tenant after its set of visible messages has changed.
func (m *messages) reorder(group uint32) {
	t := m.tenant(group)
	var fresh, tired place
	if c, ok := m.nextOf(group, false); ok {
		fresh = place{at: c.rank.at, sequence: c.rank.sequence}
	}
	if c, ok := m.nextOf(group, true); ok {
		tired = place{at: c.rank.at, sequence: c.rank.sequence}
	}
	if t.fresh != fresh || t.tired != tired {
		m.fair.unrank(group)
		t.fresh, t.tired = fresh, tired
		m.fair.rank(group)
	}
	m.recount(group)
}

// recount re-ranks a noisy tenant after its message count or in-flight count has changed. A noisy tenant whose backlog
// has drained becomes quiet.
func (m *messages) recount(group uint32) {
	f := m.fair
	t := f.at(group)
	switch {
	case !t.noisy:
	case !m.waits(group):
		f.calm(group)
	case t.rankedBy != t.inFlight:
		f.unrank(group)
		f.rank(group)
	}
}

// waits reports whether a tenant has messages that are not in flight.
func (m *messages) waits(group uint32) bool {
	return m.groups.entries[group-1].uses > m.fair.at(group).inFlight // each list and record is one use of the name
}

// rank inserts a tenant into the orders that receives search: noisy, or quiet and weary.
func (f *fairness) rank(id uint32) {
	t := f.at(id)
	t.rankedBy = t.inFlight
	if t.noisy {
		if !t.fresh.none() || !t.tired.none() {
			f.noisy.add(id, f.byCrowd)
		}
		return
	}
	if !t.fresh.none() {
		f.quiet.add(id, f.byFresh)
	}
	if !t.tired.none() {
		f.weary.add(id, f.byTired)
	}
}

// unrank undoes rank. Call unrank before changing a tenant, and rank afterwards.
func (f *fairness) unrank(id uint32) {
	t := f.at(id)
	if t.noisy {
		if !t.fresh.none() || !t.tired.none() {
			f.noisy.remove(id, f.byCrowd)
		}
		return
	}
	if !t.fresh.none() {
		f.quiet.remove(id, f.byFresh)
	}
	if !t.tired.none() {
		f.weary.remove(id, f.byTired)
	}
}

// disturb marks a tenant as noisy.
func (f *fairness) disturb(id uint32) {
	f.unrank(id)
	f.at(id).noisy = true
	f.rank(id)
	f.senders.add(id, f.bySend)
}

// calm marks a noisy tenant as quiet.
func (f *fairness) calm(id uint32) {
	f.unrank(id)
	f.senders.remove(id, f.bySend)
	f.at(id).noisy = false
	f.rank(id)
}

// calmIdle marks noisy tenants as quiet if they have sent nothing for quietAfter. Tenants with the same time of latest
// send cost one step together.
func (m *messages) calmIdle(now Time, left *steps) {
	f := m.fair
	if f == nil {
		return
	}
	last := Time(-1)
	for {
		id, ok := f.senders.first()
		if !ok {
			return
		}
		sentAt := f.at(id).sentAt
		if sentAt+quietAfter > now || sentAt != last && !left.take() {
			return
		}
		f.calm(id)
		last = sentAt
	}
}

// noteSend records the time of a group's latest send.
func (m *messages) noteSend(group uint32, now Time) {
	t := m.tenant(group)
	if !t.noisy {
		t.sentAt = now
		return
	}
	m.fair.senders.remove(group, m.fair.bySend)
	t.sentAt = now
	m.fair.senders.add(group, m.fair.bySend)
}

// releaseGroup drops one reference to a group's name. A tenant is discarded with its last message, and the queue's
// processing time is discarded with the last tenant.
func (m *messages) releaseGroup(group uint32) {
	if group == 0 {
		return
	}
	if m.groups.entries[group-1].uses > 1 {
		m.groups.release(group)
		if m.fair != nil {
			m.recount(group)
		}
		return
	}
	if t := m.tenant(group); t.noisy {
		m.fair.calm(group)
	}
	*m.fair.at(group) = tenant{}
	m.groups.release(group)
	if len(m.groups.ids) == 0 {
		m.fair.reset()
	}
}

// reset clears the fairness state after the last tenant is gone.
func (f *fairness) reset() {
	f.spent, f.period = 0, 0
	if len(f.tenants) > 1 || cap(f.tenants[0]) > keptCapacity {
		f.tenants = nil
	}
}
