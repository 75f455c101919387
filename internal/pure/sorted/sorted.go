// Package sorted provides an ordered collection with cheap snapshots. It is pure.
package sorted

import (
	"iter"
	"slices"
	"sort"
)

// pageSize is the maximum number of items in a page, chosen so that a change moves only a few KiB.
const pageSize = 256

// List is a two-level B-tree ordered by compare. Freeze copies only the page index. A page that is shared with a frozen
// copy is copied on write.
type List[T any] struct {
	compare func(a, b T) int
	pages   [][]T  // no page is empty
	frozen  []bool // per page: whether a frozen copy shares it
	count   int
}

// New returns an empty list.
func New[T any](compare func(a, b T) int) List[T] { return List[T]{compare: compare} }

// Len returns the number of items.
func (s *List[T]) Len() int { return s.count }

// seek returns the page and index of the first item that is not less than v, and whether that item equals v. If there
// is no such item, the index is the length of the last page.
func (s *List[T]) seek(v T) (p, i int, found bool) {
	if len(s.pages) == 0 {
		return 0, 0, false
	}
	p = sort.Search(len(s.pages)-1, func(p int) bool {
		page := s.pages[p]
		return s.compare(page[len(page)-1], v) >= 0
	})
	i, found = slices.BinarySearchFunc(s.pages[p], v, s.compare)
	return p, i, found
}

// Find returns the item that is equal to v.
func (s *List[T]) Find(v T) (item T, ok bool) {
	p, i, ok := s.seek(v)
	if !ok {
		return item, false
	}
	return s.pages[p][i], true
}

// FindFunc is Find for an item that would be costly to construct. compare returns the order of an
// item relative to the wanted one.
func (s *List[T]) FindFunc(compare func(item T) int) (item T, ok bool) {
	p := sort.Search(len(s.pages), func(p int) bool { return compare(s.pages[p][len(s.pages[p])-1]) >= 0 })
	if p == len(s.pages) {
		return item, false
	}
	page := s.pages[p]
	if i, found := sort.Find(len(page), func(i int) int { return -compare(page[i]) }); found {
		return page[i], true
	}
	return item, false
}

// First returns the least item.
func (s *List[T]) First() (item T, ok bool) {
	if s.count == 0 {
		return item, false
	}
	return s.pages[0][0], true
}

// Set inserts v, replacing an equal item if there is one.
func (s *List[T]) Set(v T) {
	if len(s.pages) == 0 {
		s.pages, s.frozen = [][]T{{v}}, []bool{false}
		s.count = 1
		return
	}
	p, i, found := s.seek(v)
	s.own(p)
	if found {
		s.pages[p][i] = v
		return
	}
	s.count++
	if len(s.pages[p]) < pageSize {
		s.pages[p] = slices.Insert(s.pages[p], i, v)
		return
	}
	if i == pageSize && p == len(s.pages)-1 { // appending starts a new page instead of splitting, so pages stay full
		s.pages, s.frozen = append(s.pages, []T{v}), append(s.frozen, false)
		return
	}
	left := s.pages[p]
	right := append(make([]T, 0, pageSize), left[pageSize/2:]...)
	clear(left[pageSize/2:])
	s.pages[p] = left[:pageSize/2]
	s.pages, s.frozen = slices.Insert(s.pages, p+1, right), slices.Insert(s.frozen, p+1, false)
	if i > pageSize/2 {
		p, i = p+1, i-pageSize/2
	}
	s.pages[p] = slices.Insert(s.pages[p], i, v)
}

// Append adds v, which must be greater than all items, without a search.
func (s *List[T]) Append(v T) {
	s.count++
	p := len(s.pages) - 1
	if p < 0 || len(s.pages[p]) == pageSize {
		s.pages, s.frozen = append(s.pages, []T{v}), append(s.frozen, false)
		return
	}
	s.own(p)
	s.pages[p] = append(s.pages[p], v)
}

// Remove removes the item that is equal to v, if there is one.
func (s *List[T]) Remove(v T) {
	if p, i, found := s.seek(v); found {
		s.removeAt(p, i)
	}
}

// RemoveFirst removes and returns the least item. The list must not be empty.
func (s *List[T]) RemoveFirst() T {
	item := s.pages[0][0]
	s.removeAt(0, 0)
	return item
}

func (s *List[T]) removeAt(p, i int) {
	s.own(p)
	s.count--
	s.pages[p] = slices.Delete(s.pages[p], i, i+1)
	if len(s.pages[p]) == 0 {
		s.pages, s.frozen = slices.Delete(s.pages, p, p+1), slices.Delete(s.frozen, p, p+1)
		return
	}
	if page := s.pages[p]; len(page) < cap(page)/2 { // shrink, so that at most half of the capacity is unused
		s.pages[p] = append(make([]T, 0, len(page)*3/2), page...)
	}
	s.merge(p)
	s.merge(p - 1) // otherwise removing from the front could leave one page per remaining item
}

// merge joins page p with the next when both are small.
func (s *List[T]) merge(p int) {
	p = min(p, len(s.pages)-2)
	if p < 0 || len(s.pages[p])+len(s.pages[p+1]) > pageSize/2 {
		return
	}
	s.own(p)
	s.pages[p] = append(s.pages[p], s.pages[p+1]...)
	s.pages, s.frozen = slices.Delete(s.pages, p+1, p+2), slices.Delete(s.frozen, p+1, p+2)
}

// own copies page p if a frozen copy shares it, so that the page can be modified.
func (s *List[T]) own(p int) {
	if s.frozen[p] {
		s.pages[p] = append(make([]T, 0, cap(s.pages[p])), s.pages[p]...)
		s.frozen[p] = false
	}
}

// From yields the items that are not less than v, in order. The list must not change during the iteration.
func (s *List[T]) From(v T) iter.Seq[T] {
	return func(yield func(T) bool) {
		p, i, _ := s.seek(v)
		for ; p < len(s.pages); p, i = p+1, 0 {
			for _, item := range s.pages[p][i:] {
				if !yield(item) {
					return
				}
			}
		}
	}
}

// All yields all items in order.
func (s *List[T]) All(yield func(T) bool) {
	for _, page := range s.pages {
		for _, item := range page {
			if !yield(item) {
				return
			}
		}
	}
}

// Freeze returns a read-only copy that later changes to the list do not affect.
func (s *List[T]) Freeze() List[T] {
	for p := range s.frozen {
		s.frozen[p] = true
	}
	return List[T]{compare: s.compare, pages: slices.Clone(s.pages), count: s.count}
}

// Rank counts the items that are less than v.
func (s *List[T]) Rank(v T) int {
	p, n, _ := s.seek(v)
	for _, page := range s.pages[:p] {
		n += len(page)
	}
	return n
}
