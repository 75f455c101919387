package targetadmin

import (
	"iter"

	"holdfast.internal/raftfsm"
)

// Viewer reads the replicated state. It is a node or its state machine.
type Viewer interface{ View(func(raftfsm.View)) }

// scanStep is the maximum number of items that Scan reads per lock acquisition. Scan starts with one item and doubles
// up to this size, because a health check reads only a few items from each of many lists.
const scanStep = 100

// Scan iterates over a sorted list from first, releasing the lock between steps so that commands can be applied. list
// must yield the items at or after its argument. read runs under the lock; the caller's loop body does not.
func Scan[T, R any](n Viewer, first T, list func(raftfsm.View, T) iter.Seq[T], read func(raftfsm.View, T) R) iter.Seq[R] {
	return func(yield func(R) bool) {
		var step []R
		for next, more, size := first, true, 1; more; size = min(2*size, scanStep) {
			step, more = step[:0], false
			n.View(func(v raftfsm.View) {
				for item := range list(v, next) {
					if len(step) == size {
						next, more = item, true
						return
					}
					step = append(step, read(v, item))
				}
			})
			for _, item := range step {
				if !yield(item) {
					return
				}
			}
		}
	}
}

// Keep returns item unchanged. Pass it as Scan's read function when only the items are needed.
func Keep[T any](_ raftfsm.View, item T) T { return item }

// While yields items until test first returns false.
func While[T any](items iter.Seq[T], test func(T) bool) iter.Seq[T] {
	return func(yield func(T) bool) {
		for item := range items {
			if !test(item) || !yield(item) {
				return
			}
		}
	}
}
