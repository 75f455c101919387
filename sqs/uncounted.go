package sqs

// uncounted tracks the receives that a deferral or unparking subtracted from a message's record.received. Receipts are
// numbered by all receives, including these.
type uncounted struct {
	count uint32
	last  uint32 // receive number of the latest subtracted receive, so that none is subtracted twice
}

// uncountedPage is a side table for one page of records, indexed by slot. Records have no spare bytes for this data.
type uncountedPage struct {
	slots  [recordPageSize]uncounted
	used   int
	frozen bool // a Frozen refers to it, so it is copied before it changes
}

func (r *records) uncountedAt(slot uint32) uncounted {
	if page := r.info[slot>>recordPageBits].uncounted; page != nil {
		return page.slots[slot&(recordPageSize-1)]
	}
	return uncounted{}
}

// setUncounted stores an entry, or removes it if u is zero.
func (r *records) setUncounted(slot uint32, u uncounted) {
	old := r.uncountedAt(slot)
	if old == u {
		return
	}
	info := &r.info[slot>>recordPageBits]
	if page := info.uncounted; page == nil {
		info.uncounted = &uncountedPage{}
	} else if page.frozen {
		info.uncounted = &uncountedPage{slots: page.slots, used: page.used}
	}
	page := info.uncounted
	page.slots[slot&(recordPageSize-1)] = u
	if old == (uncounted{}) {
		page.used++
	} else if u == (uncounted{}) {
		page.used--
	}
	if page.used == 0 {
		info.uncounted = nil
	}
}

// receiveNumber returns the Receipt.ReceiveNumber of a record's latest receive.
func (r *records) receiveNumber(slot uint32) uint32 {
	return r.at(slot).received + r.uncountedAt(slot).count
}

// isCounted reports whether a record's latest receive is still included in its receive count.
func (r *records) isCounted(slot uint32) bool {
	return r.at(slot).received > 0 && r.uncountedAt(slot).last != r.receiveNumber(slot)
}

// uncount subtracts the latest n receives from a record's count. The record must not be in any order that depends on
// it.
func (r *records) uncount(slot, n uint32) {
	if n > 0 {
		r.setUncounted(slot, uncounted{count: r.uncountedAt(slot).count + n, last: r.receiveNumber(slot)})
		r.edit(slot).received -= n
	}
}

// uncount subtracts one receive from the receive count of an in-flight record.
func (m *messages) uncount(slot uint32) {
	moves := m.records.at(slot).received == tiredAfter
	if moves {
		m.sequences.remove(slot, m.bySequence)
		m.poison.remove(&m.records, slot)
	}
	m.records.uncount(slot, 1)
	if moves {
		m.sequences.add(slot, m.bySequence)
	}
}

func (f *fifo) uncount(slot, n uint32) {
	f.removeLock(slot)
	f.poison.remove(&f.records, slot)
	f.records.uncount(slot, n)
	f.addLock(slot)
	f.poison.add(&f.records, slot)
}
