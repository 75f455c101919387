package sqs

import (
	"slices"

	"holdfast.internal/pure/fields"
)

// freeze captures the queue for a snapshot. It omits group chains and orders, which are rebuilt from the records.
func (q *fifoQueue) freeze(Time) frozenQueue {
	f := q.fifo
	z := frozenQueue{
		records: f.records.freeze(),
		groups:  slices.Clone(f.groups.names.entries),
		origins: slices.Clone(f.origins.entries),
		dedup:   f.dedup.Freeze(),
		parked:  f.freezeParked(),
		encode:  func(w *queueWalk) { w.fifo(nil) },
	}
	for t := f.attempts.first; t != nil; t = t.newer {
		z.attempts = append(z.attempts, t)
	}
	return z
}

func (q *fifoQueue) thaw(w *queueWalk) { w.fifo(q.fifo) }

// fifo encodes the messages, deduplication IDs and receive attempts of a FIFO queue, or decodes them into m.
func (w *queueWalk) fifo(m *fifo) {
	f := w.f
	var last Time
	w.records(func(r record) {
		if f.Check(r.group != 0 && r.sentAt >= last, "record that cannot be in a FIFO queue"); f.Err != nil {
			return
		}
		last = r.sentAt
		r.group, r.origin = m.groups.use(w.groups.name(r.group)), m.origins.use(w.origins.name(r.origin))
		f.Check(m.fits(&r), "hidden message in the middle of a group")
		m.enter(r)
	})
	ids := w.frozen.dedup.Walk(f, w.now, w.frozen.lastSequence)
	fields.Stream(f, len(w.frozen.attempts), slices.Values(w.frozen.attempts), w.attempt, func(t *attempt) {
		last := m.attempts.last
		f.Check(t.id != "" && (last == nil || last.at <= t.at) && m.returned(t), "attempt that cannot be")
		m.attempts.add(t)
	})
	w.uncounted(m.thawUncounted)
	w.parked(m)
	if f.Reading {
		m.dedup = ids
		m.fileAll()
	}
}

// attempt encodes or decodes a receive attempt. It must not read t's list pointers, which the State may be changing.
func (w *queueWalk) attempt(t *attempt) *attempt {
	f := w.f
	if f.Reading {
		t = &attempt{}
	}
	walked := &attempt{
		id:        f.Text(t.id),
		at:        fields.UpTo(f, t.at, w.now),
		most:      f.Int(t.most),
		timeout:   f.Duration(t.timeout),
		visibleAt: t.visibleAt.Walk(f),
		sequences: fields.Slice(f, t.sequences, (*fields.Walk).U64),
	}
	if f.Since(ReleaseVersion) {
		walked.repeats = f.Int(t.repeats)
	}
	return walked
}

// fits reports whether a decoded record may be appended to its group. The messages that were ever in flight must form a
// prefix of the group, of at most MaxReceivedMessages.
func (f *fifo) fits(r *record) bool {
	if r.visibleAt == 0 {
		return true
	}
	n := 0
	for at := f.groups.at(r.group).head; at != 0; at = f.chains.at(at - 1).next {
		if n++; n == MaxReceivedMessages || f.records.at(at-1).visibleAt == 0 {
			return false
		}
	}
	return !r.isFresh()
}

// fileAll inserts every group into the group orders, after decoding.
func (f *fifo) fileAll() {
	for i := range f.groups.all {
		f.file(uint32(i + 1))
	}
}

// returned reports whether a decoded receive attempt is valid: its messages exist, belong to no other attempt, and have
// the visibility deadline that the attempt records.
func (f *fifo) returned(t *attempt) bool {
	if f.attempts.byID[t.id] != nil || len(t.sequences) == 0 || len(t.sequences) > MaxReceivedMessages {
		return false
	}
	for i, sequence := range t.sequences {
		slot, ok := f.held.find(rank{sequence: sequence}, f.bySequence)
		if !ok || f.records.at(slot).visibleAt != t.visibleAt || f.attempts.byMessage[sequence] != nil ||
			slices.Contains(t.sequences[:i], sequence) {
			return false
		}
	}
	return true
}
