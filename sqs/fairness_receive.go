package sqs

// takeFair implements takeNext for a queue with tenants. Messages of quiet tenants and messages without a group come
// first, in the usual order. If there are none, it takes the next message of the noisy tenant with the fewest in
// flight.
func (m *messages) takeFair(cutoff Time) (slot uint32, ok bool) {
	f := m.fair
	for _, tired := range [...]bool{false, true} {
		next, ok := m.nextOf(0, tired)
		tenants := &f.quiet
		if tired {
			tenants = &f.weary
		}
		if id, some := tenants.first(); some {
			if c, _ := m.nextOf(id, tired); !ok || c.rank.compare(next.rank) < 0 {
				next, ok = c, true
			}
		}
		if ok && next.rank.at > cutoff {
			return m.takeCandidate(next), true
		}
	}
	id, ok := f.noisy.first()
	if !ok {
		return 0, false
	}
	next, ok := m.nextOf(id, false)
	if !ok {
		next, ok = m.nextOf(id, true)
	}
	if !ok || next.rank.at <= cutoff {
		return 0, false
	}
	return m.takeCandidate(next), true
}

func (m *messages) takeCandidate(c candidate) (slot uint32) {
	if c.list {
		return m.pick(c.id)
	}
	m.lift(c.id)
	return c.id
}

// candidate is the list or the record whose message would be received next.
type candidate struct {
	rank rank
	id   uint32
	list bool
}

// nextOf returns a tenant's oldest visible message, among either its tired messages or its other ones. Group 0 stands
// for all messages without a group.
func (m *messages) nextOf(group uint32, tired bool) (c candidate, ok bool) {
	if c.id, ok = m.firstReturned(group, tired); ok {
		c.rank = m.byAge(c.id)
	}
	if tired {
		return c, ok
	}
	if id, due := m.firstList(group); due {
		if r := m.byHead(id); !ok || r.compare(c.rank) < 0 {
			return candidate{rank: r, id: id, list: true}, true
		}
	}
	return c, ok
}

func (m *messages) firstList(group uint32) (id uint32, ok bool) {
	if group == 0 {
		return m.due.first()
	}
	switch t := m.fair.at(group); t.lists {
	case 0:
		return 0, false
	case 1:
		return t.list, true
	}
	return m.fair.heads.after(rank{class: uint64(group)}, m.byTenant)
}

func (m *messages) firstReturned(group uint32, tired bool) (slot uint32, ok bool) {
	switch {
	case group == 0 && tired:
		return m.tired.first()
	case group == 0:
		return m.back.first()
	case m.fair.at(group).returned == 0:
		return 0, false
	}
	class := returnClass(group, tired)
	slot, ok = m.fair.returned.after(rank{class: class}, m.byReturn)
	return slot, ok && m.byReturn(slot).class == class
}

// hold counts a message as in flight as soon as a receive takes it, before delivery. The next message of the same
// receive can then come from another tenant.
func (m *messages) hold(slot uint32) {
	if m.fair == nil {
		return
	}
	if group := m.records.at(slot).group; group != 0 {
		m.fair.at(group).inFlight++
		m.recount(group)
	}
}

// unhold undoes hold. Call it before settle, which counts the message as in flight again.
func (m *messages) unhold(slot uint32) {
	if m.fair == nil {
		return
	}
	if group := m.records.at(slot).group; group != 0 {
		m.fair.at(group).inFlight--
	}
}

// judge marks the tenants of the delivered messages as noisy if they use more than their share. This is the only point
// at which a tenant is classified as noisy.
func (m *messages) judge(now Time, delivered []uint32) {
	f := m.fair
	if f == nil {
		return
	}
	for _, slot := range delivered {
		group := m.records.at(slot).group
		if group == 0 {
			continue
		}
		t := f.at(group)
		if !t.noisy && t.sentAt+quietAfter > now && m.waits(group) && m.takesTooMuch(t, now) {
			f.disturb(group)
		}
	}
}

func (m *messages) takesTooMuch(t *tenant, now Time) bool {
	if n := uint64(t.inFlight); n >= noisyInFlight && n*noisyShare > uint64(m.deadlines.count) {
		return true
	}
	period := periodOf(now)
	return decayed(t.spent, t.period, period) > decayed(m.fair.spent, m.fair.period, period)/noisyShare
}

// finish records the processing time of a message that its consumer deletes, dead-letters or makes visible. Only a
// valid receipt handle counts: after the visibility timeout has expired, the time that the consumer spent is unknown.
func (m *messages) finish(slot uint32, r Receipt, now Time) {
	f := m.fair
	if f == nil || len(m.groups.ids) == 0 {
		return
	}
	rec := m.records.at(slot)
	if m.records.outdates(slot, r, now) || r.ReceivedAt > now {
		return
	}
	spent, period := uint64(min(now-r.ReceivedAt, longestWork)), periodOf(now)
	f.spent, f.period = decayed(f.spent, f.period, period)+spent, period
	if rec.group != 0 {
		t := f.at(rec.group)
		t.spent, t.period = decayed(t.spent, t.period, period)+spent, period
	}
}
