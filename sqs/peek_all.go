package sqs

import (
	"cmp"
	"iter"
	"slices"
)

// PeekAll yields the same messages as paging through Peek with AnyState. It sorts once instead of searching every group
// for each page, but allocates for every record and run, so use it only on a State that serves no requests. It is
// read-only.
func (s *State) PeekAll(key QueueKey, now Time) iter.Seq[Peeked] {
	return func(yield func(Peeked) bool) {
		q := s.queues[key]
		if q == nil {
			return
		}
		now := max(now, s.now)
		p := peek{now: now, cutoff: q.cutoff(now)}
		all := q.stretches(&p)
		slices.SortFunc(all, func(a, b stretch) int { return cmp.Compare(a.sequence, b.sequence) })
		for _, next := range all {
			m := p.first(next)
			for range next.count {
				if !yield(m) {
					return
				}
				m.Sequence++
				m.Body++
			}
		}
	}
}

// stretch is a range of consecutive messages: either one run of a list, or a single record.
type stretch struct {
	run
	list   *list
	record *record
}

func (q *standardQueue) stretches(p *peek) []stretch {
	m := &q.messages
	p.records, p.groups, p.origins = &m.records, &m.groups, &m.origins
	all := p.appendRecords(nil, &m.sequences)
	for _, o := range m.listsByAge() {
		for id := range o.all {
			l := m.lists.at(id)
			c := l.behind(p.cutoff, 0)
			for r, ok := c.next(); ok; r, ok = c.next() {
				all = append(all, stretch{run: r, list: l})
			}
		}
	}
	return all
}

func (q *fifoQueue) stretches(p *peek) []stretch {
	f := q.fifo
	p.records, p.groups, p.origins, p.window = &f.records, &f.groups.names, &f.origins, q.delayWindow()
	p.fifoGroups = &f.groups
	return p.appendRecords(p.appendRecords(nil, &f.held), &f.fresh)
}

func (p *peek) appendRecords(all []stretch, o *order) []stretch {
	for slot := range o.all {
		if r := p.records.at(slot); r.sentAt > p.cutoff {
			all = append(all, stretch{run: run{sequence: r.sequence, count: 1}, record: r})
		}
	}
	return all
}

// first describes the first message of a stretch.
func (p *peek) first(s stretch) Peeked {
	if s.record != nil {
		return p.describe(s.record)
	}
	m := Peeked{
		Sequence: s.sequence, Body: s.body, State: Visible, SentAt: s.sentAt, ArrivedAt: s.sentAt,
		GroupID: p.groups.name(s.list.group), Copy: p.origins.name(s.list.origin).copy,
	}
	if due := s.sentAt + s.list.window; due > p.now {
		m.State, m.AvailableAt = Delayed, due
	}
	return m
}
