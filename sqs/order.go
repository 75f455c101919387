package sqs

import (
	"cmp"
	"math"
	"slices"
	"sort"
)

const (
	// orderPage is the maximum number of IDs per page. At 1 KiB, shifting a page's IDs takes tens of nanoseconds.
	orderPage = 256
	// keptCapacity is the largest capacity that an empty structure retains. It lets a low-traffic queue run without
	// allocating, while ten thousand queues still release their memory after a burst.
	keptCapacity = 16
)

// rank is the sort key of an ID in an order. Ranks compare by class (0 if unused), then at (usually a time), then
// sequence. No two IDs in an order have the same rank.
type rank struct {
	class    uint64
	at       Time
	sequence uint64
}

func (r rank) compare(s rank) int {
	if r.class != s.class {
		return cmp.Compare(r.class, s.class)
	}
	if r.at != s.at {
		return cmp.Compare(r.at, s.at)
	}
	return cmp.Compare(r.sequence, s.sequence)
}

// upTo returns a rank that sorts after every rank of class 0 with a time of at most t.
func upTo(t Time) rank { return rank{at: t, sequence: math.MaxUint64} }

// ranking returns the rank of an ID. The rank must not change while the ID is in an order.
type ranking func(id uint32) rank

// order is a sorted sequence of IDs, stored as a two-level B-tree. Unlike a heap, it can count the IDs below a rank and
// find an ID by rank, and it needs no position field in the elements. Operations take O(log n + page size), if the page
// directory is counted as one more page.
type order struct {
	pages []page // no page is empty, unless it is the only one
	count int
}

// page is a leaf of an order. It caches its first rank, so that searching for a page does not touch the elements.
type page struct {
	first rank
	ids   []uint32
}

// add inserts an ID, which must not be in the order already.
func (o *order) add(id uint32, of ranking) {
	r := of(id)
	o.count++
	if len(o.pages) == 0 {
		o.pages = append(o.pages, page{})
	}
	p, i := o.seek(r, of)
	if len(o.pages[p].ids) == orderPage {
		p, i = o.split(p, i, of)
	}
	pg := &o.pages[p]
	pg.ids = slices.Insert(pg.ids, i, id)
	if i == 0 {
		pg.first = r
	}
}

// remove deletes an ID, which must be in the order and must still have the rank that it was inserted with.
func (o *order) remove(id uint32, of ranking) {
	p, i := o.seek(of(id), of)
	pg := &o.pages[p]
	if i == len(pg.ids) || pg.ids[i] != id {
		panic("sqs: an id is not in its order")
	}
	o.count--
	pg.ids = slices.Delete(pg.ids, i, i+1)
	switch {
	case o.count == 0:
		o.reset()
	case len(pg.ids) == 0:
		o.pages = slices.Delete(o.pages, p, p+1)
	default:
		if i == 0 {
			pg.first = of(pg.ids[0])
		}
		o.merge(p)
	}
}

// first returns the ID with the lowest rank.
func (o *order) first() (id uint32, ok bool) {
	if o.count == 0 {
		return 0, false
	}
	return o.pages[0].ids[0], true
}

// find returns the ID whose rank equals r.
func (o *order) find(r rank, of ranking) (id uint32, ok bool) {
	if o.count == 0 {
		return 0, false
	}
	p, i := o.seek(r, of)
	if ids := o.pages[p].ids; i < len(ids) && of(ids[i]) == r {
		return ids[i], true
	}
	return 0, false
}

// after returns the ID with the lowest rank above r.
func (o *order) after(r rank, of ranking) (id uint32, ok bool) {
	if o.count == 0 {
		return 0, false
	}
	p, i := o.seek(r, of)
	if i < len(o.pages[p].ids) && of(o.pages[p].ids[i]) == r {
		i++
	}
	if i < len(o.pages[p].ids) {
		return o.pages[p].ids[i], true
	}
	if p+1 < len(o.pages) {
		return o.pages[p+1].ids[0], true
	}
	return 0, false
}

// below counts the ids whose rank is less than r.
func (o *order) below(r rank, of ranking) int {
	if o.count == 0 || r.compare(o.pages[0].first) <= 0 {
		return 0
	}
	p, i := o.seek(r, of)
	return o.before(p) + i
}

// between counts the IDs whose time is in the interval (after, until].
func (o *order) between(after, until Time, of ranking) int {
	return o.below(upTo(until), of) - o.below(upTo(after), of)
}

// before counts the IDs in the pages before page p. It sums from whichever end of the order is closer.
func (o *order) before(p int) (n int) {
	if p > len(o.pages)/2 {
		for _, pg := range o.pages[p:] {
			n += len(pg.ids)
		}
		return o.count - n
	}
	for _, pg := range o.pages[:p] {
		n += len(pg.ids)
	}
	return n
}

// until counts the IDs before the first one for which past is true. past must also be true for all later IDs.
func (o *order) until(past func(id uint32) bool) int {
	if o.count == 0 || past(o.pages[0].ids[0]) {
		return 0
	}
	p := sort.Search(len(o.pages), func(i int) bool { return past(o.pages[i].ids[0]) }) - 1
	ids := o.pages[p].ids
	return o.before(p) + sort.Search(len(ids), func(i int) bool { return past(ids[i]) })
}

// nth returns the ID at the zero-based position n.
func (o *order) nth(n int) (id uint32, ok bool) {
	for _, pg := range o.pages {
		if n < len(pg.ids) {
			return pg.ids[n], true
		}
		n -= len(pg.ids)
	}
	return 0, false
}

// all yields the IDs in rank order. The order must not be modified during the iteration.
func (o *order) all(yield func(id uint32) bool) {
	for _, pg := range o.pages {
		for _, id := range pg.ids {
			if !yield(id) {
				return
			}
		}
	}
}

// seek returns the page where r belongs and the index in it of the first rank >= r, which may be the page's length.
func (o *order) seek(r rank, of ranking) (p, i int) {
	if r == o.pages[0].first {
		return 0, 0 // fast path: removals are usually at the front
	}
	if last := len(o.pages) - 1; r.compare(o.pages[last].first) >= 0 {
		p = last
	} else {
		p = max(0, sort.Search(last, func(i int) bool { return o.pages[i].first.compare(r) > 0 })-1)
	}
	ids := o.pages[p].ids
	if n := len(ids); n > 0 && of(ids[n-1]).compare(r) < 0 {
		return p, n // fast path: insertions are usually at the end
	}
	return p, sort.Search(len(ids), func(i int) bool { return of(ids[i]).compare(r) >= 0 })
}

// split makes space to insert at index i of the full page p, and returns the new position. An insertion at the very end
// starts a new page instead of splitting, so that an append-only order keeps its pages full.
func (o *order) split(p, i int, of ranking) (int, int) {
	if i == orderPage && p == len(o.pages)-1 {
		o.pages = append(o.pages, page{ids: make([]uint32, 0, orderPage)})
		return p + 1, 0
	}
	left := o.pages[p].ids
	right := append(make([]uint32, 0, orderPage), left[orderPage/2:]...)
	o.pages[p].ids = left[:orderPage/2]
	o.pages = slices.Insert(o.pages, p+1, page{first: of(right[0]), ids: right})
	if i > orderPage/2 {
		return p + 1, i - orderPage/2
	}
	return p, i
}

// merge joins page p with a neighbour when both are small.
func (o *order) merge(p int) {
	if len(o.pages[p].ids) > orderPage/4 {
		return
	}
	for left := max(p-1, 0); left <= p && left+1 < len(o.pages); left++ {
		a, b := &o.pages[left], o.pages[left+1]
		if len(a.ids)+len(b.ids) <= orderPage*3/4 {
			a.ids = append(a.ids, b.ids...)
			o.pages = slices.Delete(o.pages, left+1, left+2)
			return
		}
	}
}

// reset releases the pages of an empty order, but keeps a single small page for reuse.
func (o *order) reset() {
	if len(o.pages) == 1 && cap(o.pages[0].ids) <= keptCapacity {
		o.pages[0].ids = o.pages[0].ids[:0]
		return
	}
	o.pages = nil
}
