package sqs

import (
	"cmp"
	"math"
	"slices"

	"holdfast.internal/pure/fields"
)

func (q *standardQueue) freeze(now Time) frozenQueue {
	m := &q.messages
	z := frozenQueue{
		records: m.records.freeze(),
		groups:  slices.Clone(m.groups.entries),
		origins: slices.Clone(m.origins.entries),
		encode:  func(w *queueWalk) { w.standard(nil) },
	}
	z.tenants, z.spent = m.freezeTenants(now)
	z.lists = m.freezeLists(z.origins)
	return z
}

// freezeLists returns shallow copies of the non-empty lists, and marks their chunks as copy-on-write. It subtracts the
// references of empty lists from origins, which must be a copy of the name table.
func (m *messages) freezeLists(origins []nameEntry[origin]) []list {
	lists := 0
	for _, o := range m.listsByAge() {
		lists += o.count
	}
	frozen := make([]list, 0, lists)
	for l := range m.lists.all {
		switch {
		case !l.empty():
			l.frozen = true
			frozen = append(frozen, *l)
		case l.origin != 0:
			origins[l.origin-1].uses--
		}
	}
	return frozen
}

// frozenTenant is the snapshot form of a tenant. It holds the fields that cannot be rebuilt from the messages.
type frozenTenant struct {
	sentAt Time
	spent  uint64 // processing time, decayed to the time of the freeze
	noisy  bool
}

// freezeTenants returns copies of the tenants, indexed by ID minus one, and the queue's processing time.
func (m *messages) freezeTenants(now Time) (frozen []frozenTenant, spent uint64) {
	if len(m.groups.entries) == 0 || m.fair == nil {
		return nil, 0
	}
	period := periodOf(now)
	frozen = make([]frozenTenant, 0, len(m.groups.entries))
	for i := range m.groups.entries {
		t := m.tenant(uint32(i + 1))
		frozen = append(frozen, frozenTenant{sentAt: t.sentAt, spent: decayed(t.spent, t.period, period), noisy: t.noisy})
	}
	return frozen, decayed(m.fair.spent, m.fair.period, period)
}

func (q *standardQueue) thaw(w *queueWalk) { w.standard(&q.messages) }

// standard encodes the messages of a standard queue, or decodes them into m.
func (w *queueWalk) standard(m *messages) {
	tenants, spent := w.tenants()
	w.lists(func(l list) {
		l.group, l.origin = m.groups.use(w.groups.name(l.group)), m.origins.use(w.origins.name(l.origin))
		m.file(m.addList(l))
	})
	w.records(func(r record) {
		r.group, r.origin = m.groups.use(w.groups.name(r.group)), m.origins.use(w.origins.name(r.origin))
		m.settle(m.enter(r), 0, r.visibleAt) // now = 0 keeps a record in flight even if its deadline has passed
	})
	w.uncounted(m.thawUncounted)
	if w.f.Reading && w.f.Err == nil {
		m.thawTenants(w.groups.names, tenants, spent, w.now)
		w.f.Check(m.disjoint(), "two messages of one sequence number")
	}
}

// maxSpent is the largest processing time accepted from a snapshot, so that sums cannot overflow.
const maxSpent = 1 << 60

// tenants encodes or decodes the tenants in name order, followed by the queue's processing time. Both are omitted for a
// queue without groups.
func (w *queueWalk) tenants() (tenants []frozenTenant, spent uint64) {
	if len(w.groups.names) == 0 {
		return nil, 0
	}
	f := w.f
	tenants = make([]frozenTenant, len(w.groups.names))
	for i, t := range w.frozen.tenants {
		if n := w.groups.numbers[i+1]; n != 0 {
			tenants[n-1] = t
		}
	}
	for i, t := range tenants {
		tenants[i] = frozenTenant{sentAt: fields.UpTo(f, t.sentAt, w.now), spent: fields.UpTo(f, t.spent, maxSpent), noisy: f.Bool(t.noisy)}
		f.Flush()
	}
	return tenants, fields.UpTo(f, w.frozen.spent, maxSpent)
}

// lists encodes or decodes the lists, sorted by group, delay and origin. Decoded lists are passed to add, with their
// group and origin fields holding snapshot numbers (see numbering) instead of name IDs.
func (w *queueWalk) lists(add func(list)) {
	f, lists, groups, origins := w.f, w.frozen.lists, w.groups.numbers, w.origins.numbers
	slices.SortFunc(lists, func(a, b list) int {
		return cmp.Or(cmp.Compare(groups[a.group], groups[b.group]), cmp.Compare(a.window, b.window), cmp.Compare(origins[a.origin], origins[b.origin]))
	})
	last := rank{at: -1}
	fields.Stream(f, len(lists), slices.Values(lists), func(l list) list {
		l.group = w.groups.number(f, l.group)
		l.origin = w.origins.number(f, l.origin)
		l.window = l.window.Walk(f)
		ready := f.U64(l.passed - l.taken)
		w.runs(&l)
		if f.Reading {
			kind := rank{class: uint64(l.group), at: l.window, sequence: uint64(l.origin)}
			f.Check(last.compare(kind) < 0, "lists are not in order")
			f.Check(l.resume(ready), "list without messages, or due in the middle of a run")
			last = kind
		}
		return l
	}, add)
}

// runs encodes the remaining runs of a list, or decodes runs and appends them to the list.
func (w *queueWalk) runs(l *list) {
	f, lastSequence := w.f, w.frozen.lastSequence
	n := -int(l.head)
	for i := range l.chunks {
		n += len(l.chunks[i].runs)
	}
	c := cursor{list: l}
	var end run // the numbers that follow the previous run; base for delta encoding
	for n = f.Count(n, math.MaxInt); n > 0 && f.Err == nil; n-- {
		var r run
		if !f.Reading {
			r, _ = c.next()
		}
		r.sequence = fields.Rise(f, r.sequence, end.sequence, lastSequence)
		r.body = fields.Delta(f, r.body, end.body, maxNumber)
		r.sentAt = fields.Rise(f, r.sentAt, end.sentAt, w.now)
		r.count = fields.UpTo(f, r.count, maxRun)
		end = run{sequence: r.sequence + uint64(r.count), body: r.body + uint64(r.count), sentAt: r.sentAt}
		f.Check(r.sequence > 0 && r.count > 0 && end.sequence <= lastSequence+1, "run without end or beginning")
		if f.Reading && f.Err == nil {
			l.push(r)
		}
		f.Flush()
	}
}

// thawTenants restores the tenants' state from a snapshot. The messages must be restored first.
func (m *messages) thawTenants(names []string, frozen []frozenTenant, spent uint64, now Time) {
	period := periodOf(now)
	for i, t := range frozen {
		id, ok := m.groups.ids[names[i]]
		if !ok {
			continue // the snapshot lists a group that has no messages
		}
		live := m.tenant(id)
		live.sentAt, live.spent, live.period = t.sentAt, t.spent, period
		if t.noisy && m.waits(id) {
			m.fair.disturb(id)
		}
	}
	if m.fair != nil {
		m.fair.spent, m.fair.period = spent, period
	}
}

// disjoint reports whether all messages have distinct sequence numbers.
func (m *messages) disjoint() bool {
	var all []series
	for l := range m.lists.all {
		c := cursor{list: l}
		all = append(all, series{next: func() (numbers, bool) {
			r, ok := c.next()
			return numbers{first: r.sequence, count: uint64(r.count)}, ok
		}})
	}
	received := make([]uint64, 0, m.records.used)
	for slot := range m.sequences.all {
		received = append(received, m.records.at(slot).sequence)
	}
	slices.Sort(received)
	var free uint64 // lowest sequence number above all those seen so far
	for n := range merge(append(all, singles(received))) {
		if n.first < free {
			return false
		}
		free = n.first + n.count
	}
	return true
}
