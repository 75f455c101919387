package sqs

import (
	"cmp"
	"slices"

	"holdfast.internal/pure/fields"
)

// frozenUncountedPage is an uncountedPage, and the records that it describes.
type frozenUncountedPage struct {
	records []record
	*uncountedPage
}

// frozenUncounted is an entry of an uncountedPage, with the sequence number of its message.
type frozenUncounted struct {
	sequence uint64
	uncounted
}

// sortedUncounted returns the uncounted receives of all records, sorted by sequence number.
func (z *frozenRecords) sortedUncounted() (all []frozenUncounted) {
	if z == nil {
		return nil
	}
	for _, page := range z.uncounted {
		for i := range page.records {
			if u := page.slots[i]; u != (uncounted{}) {
				all = append(all, frozenUncounted{page.records[i].sequence, u})
			}
		}
	}
	slices.SortFunc(all, func(a, b frozenUncounted) int { return cmp.Compare(a.sequence, b.sequence) })
	return all
}

// uncounted encodes the uncounted receives, or decodes them and calls add, which reports whether the message exists.
func (w *queueWalk) uncounted(add func(frozenUncounted) bool) {
	f := w.f
	if !f.Since(ControlsVersion) {
		return
	}
	all := w.frozen.records.sortedUncounted()
	var last uint64
	fields.Stream(f, len(all), slices.Values(all), func(u frozenUncounted) frozenUncounted {
		u.sequence = fields.Rise(f, u.sequence, last+1, w.frozen.lastSequence)
		u.count, u.last = f.U32(u.count), f.U32(u.last)
		last = u.sequence
		return u
	}, func(u frozenUncounted) {
		f.Check(add(u), "uncounted receives of no message")
	})
}

func (m *messages) thawUncounted(u frozenUncounted) bool {
	slot, ok := m.record(u.sequence)
	if ok {
		m.records.setUncounted(slot, u.uncounted)
	}
	return ok
}

func (f *fifo) thawUncounted(u frozenUncounted) bool {
	slot, ok := f.held.find(rank{sequence: u.sequence}, f.bySequence)
	if ok {
		f.records.setUncounted(slot, u.uncounted)
	}
	return ok
}

// frozenParked is the snapshot form of a parked group.
type frozenParked struct {
	group       uint32 // name ID of the group; after decoding, its snapshot number (see numbering)
	since       Time
	headChanged bool
}

func (f *fifo) freezeParked() []frozenParked {
	if f.parking == nil {
		return nil
	}
	all := make([]frozenParked, 0, f.parking.groups.count)
	for id := range f.parking.groups.all {
		g := f.groups.at(id)
		all = append(all, frozenParked{id, g.first.at, g.headChanged})
	}
	return all
}

// parked encodes the parked groups, or decodes them into m. When decoding, it must run before m.fileAll.
func (w *queueWalk) parked(m *fifo) {
	f := w.f
	if !f.Since(ControlsVersion) {
		return
	}
	var last Time
	fields.Stream(f, len(w.frozen.parked), slices.Values(w.frozen.parked), func(p frozenParked) frozenParked {
		p.group = w.groups.number(f, p.group)
		p.since = fields.Rise(f, p.since, last, w.now)
		p.headChanged = f.Bool(p.headChanged)
		last = p.since
		return p
	}, func(p frozenParked) {
		id, ok := m.groups.names.ids[w.groups.name(p.group)]
		if f.Check(ok && !m.groups.at(id).parked, "parked group without messages, or parked twice"); f.Err == nil {
			m.markParked(id, p.since)
			m.groups.at(id).headChanged = p.headChanged
		}
	})
}
