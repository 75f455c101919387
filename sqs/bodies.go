package sqs

import (
	"cmp"
	"iter"
	"slices"
)

// numbers is a range of sequence numbers or of body numbers.
type numbers struct{ first, count uint64 }

// Bodies yields the body numbers that messages refer to, as ascending, disjoint, non-adjacent ranges (first, count).
func (z *Frozen) Bodies() iter.Seq2[uint64, uint64] {
	return func(yield func(first, count uint64) bool) {
		var live numbers
		for n := range merge(z.bodies()) {
			end := live.first + live.count
			switch {
			case live.count == 0:
				live = n
			case n.first <= end:
				live.count = max(end, n.first+n.count) - live.first
			default:
				if !yield(live.first, live.count) {
					return
				}
				live = n
			}
		}
		if live.count > 0 {
			yield(live.first, live.count)
		}
	}
}

// bodies returns the live body numbers as sorted series: one or more per message list, and one for all records.
func (z *Frozen) bodies() []series {
	var all []series
	var single []uint64
	for i := range z.queues {
		q := &z.queues[i]
		q.records.ordered = nil // free this memory: encoding is usually done, and the snapshot now waits for the disk
		for j := range q.lists {
			all = appendBodies(all, &q.lists[j])
		}
		for _, p := range q.records.pages {
			for k := range p {
				if p[k].sequence != 0 {
					single = append(single, p[k].body)
				}
			}
		}
	}
	slices.Sort(single)
	return append(all, singles(single))
}

// appendBodies appends a list's body numbers as sorted series, starting a new series wherever the numbers decrease.
func appendBodies(all []series, l *list) []series {
	c := cursor{list: l}
	from, runs, last := c, 0, uint64(0)
	for {
		before := c
		r, ok := c.next()
		if !ok || r.body < last {
			all = append(all, bodySeries(from, runs))
			from, runs = before, 0
		}
		if !ok {
			return all
		}
		runs++
		last = r.body
	}
}

// bodySeries returns a series of the body ranges of the given number of runs, starting at c.
func bodySeries(c cursor, runs int) series {
	return series{next: func() (numbers, bool) {
		if runs == 0 {
			return numbers{}, false
		}
		runs--
		r, ok := c.next()
		return numbers{first: r.body, count: uint64(r.count)}, ok
	}}
}

// singles returns a series with one single-number range for each element of sorted.
func singles(sorted []uint64) series {
	return series{next: func() (numbers, bool) {
		if len(sorted) == 0 {
			return numbers{}, false
		}
		n := numbers{first: sorted[0], count: 1}
		sorted = sorted[1:]
		return n, true
	}}
}

// series is an iterator over ranges, in non-decreasing order of their first numbers.
type series struct {
	next func() (numbers, bool)
	head numbers
}

// merge yields the ranges of all series in the order of their first numbers.
func merge(all []series) iter.Seq[numbers] {
	return func(yield func(numbers) bool) {
		h := make(seriesHeap, 0, len(all))
		for _, s := range all {
			if n, ok := s.next(); ok {
				s.head = n
				h = append(h, s)
			}
		}
		slices.SortFunc(h, func(a, b series) int { return cmp.Compare(a.head.first, b.head.first) })
		for len(h) > 0 {
			if !yield(h[0].head) {
				return
			}
			h.advance()
		}
	}
}

// seriesHeap is a min-heap of series, ordered by their current range (head).
type seriesHeap []series

// advance moves the top series to its next range, or removes it if exhausted, and restores the heap order.
func (h *seriesHeap) advance() {
	s := *h
	var ok bool
	if s[0].head, ok = s[0].next(); !ok {
		last := len(s) - 1
		s[0] = s[last]
		s[last] = series{}
		s = s[:last]
		*h = s
	}
	for i := 0; ; {
		least := i
		for child := 2*i + 1; child <= 2*i+2 && child < len(s); child++ {
			if s[child].head.first < s[least].head.first {
				least = child
			}
		}
		if least == i {
			return
		}
		s[i], s[least] = s[least], s[i]
		i = least
	}
}

// cursor iterates over a list's runs, excluding messages that were already removed from its head.
type cursor struct {
	list       *list
	chunk, run int
	started    bool
}

func (c *cursor) next() (run, bool) {
	l := c.list
	if !c.started {
		c.started = true
		c.run = int(l.head)
	}
	if c.chunk < len(l.chunks) && c.run == len(l.chunks[c.chunk].runs) {
		c.chunk++
		c.run = 0
	}
	if c.chunk == len(l.chunks) {
		return run{}, false
	}
	r := l.chunks[c.chunk].runs[c.run]
	if c.chunk == 0 && c.run == int(l.head) {
		r.sequence += uint64(l.skipped)
		r.body += uint64(l.skipped)
		r.count -= l.skipped
	}
	c.run++
	return r, true
}
