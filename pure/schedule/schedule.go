// Package schedule is a priority queue that orders queues or topics by the time at which they next need a tick.
package schedule

import (
	"container/heap"
	"slices"

	"holdfast.internal/pure/clustertime"
)

// Slot holds an item's position in a Schedule. Scheduled types embed it.
type Slot struct {
	at    clustertime.Time // due time; 0 if not scheduled
	place int              // index in the heap
}

// DueAt returns the item's due time, or 0 if it is not scheduled.
func (s *Slot) DueAt() clustertime.Time { return s.at }

func (s *Slot) slot() *Slot { return s }

// Item is a pointer to a struct that embeds a Slot.
type Item interface{ slot() *Slot }

// Schedule orders items by due time. A due time may be too early, but never too late. Deleting a message, which usually
// happens long before it expires, therefore needs no update to the schedule.
type Schedule[T Item] struct{ heap byTime[T] }

// New returns an empty Schedule. compare orders items with equal due times, so that the order does not depend on when
// they were added.
func New[T Item](compare func(a, b T) int) Schedule[T] {
	return Schedule[T]{byTime[T]{compare: compare}}
}

// Note schedules item for the time at, unless it is already due earlier. It ignores the times 0 and Never.
func (s *Schedule[T]) Note(item T, at clustertime.Time) {
	switch slot := item.slot(); {
	case at == 0, at == clustertime.Never:
	case slot.at == 0:
		slot.at = at
		heap.Push(&s.heap, item)
	case at < slot.at:
		slot.at = at
		heap.Fix(&s.heap, slot.place)
	}
}

// Remove takes item off the schedule, if it is scheduled.
func (s *Schedule[T]) Remove(item T) {
	if slot := item.slot(); slot.at != 0 {
		heap.Remove(&s.heap, slot.place)
		slot.at = 0
	}
}

// Next returns the earliest due time, or Never if the schedule is empty.
func (s *Schedule[T]) Next() clustertime.Time {
	if len(s.heap.items) == 0 {
		return clustertime.Never
	}
	return s.First().slot().at
}

// First returns the item with the earliest due time. The schedule must not be empty.
func (s *Schedule[T]) First() T { return s.heap.items[0] }

// byTime implements heap.Interface.
type byTime[T Item] struct {
	items   []T
	compare func(a, b T) int
}

func (h *byTime[T]) Len() int { return len(h.items) }

func (h *byTime[T]) Less(i, j int) bool {
	if a, b := h.items[i].slot().at, h.items[j].slot().at; a != b {
		return a < b
	}
	return h.compare(h.items[i], h.items[j]) < 0
}

func (h *byTime[T]) Swap(i, j int) {
	h.items[i], h.items[j] = h.items[j], h.items[i]
	h.items[i].slot().place, h.items[j].slot().place = i, j
}

func (h *byTime[T]) Push(x any) {
	item := x.(T)
	item.slot().place = len(h.items)
	h.items = append(h.items, item)
}

func (h *byTime[T]) Pop() any {
	last := len(h.items) - 1
	item := h.items[last]
	h.items = slices.Delete(h.items, last, last+1)
	return item
}
