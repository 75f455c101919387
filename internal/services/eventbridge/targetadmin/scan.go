package targetadmin

import (
	"iter"

	"holdfast.internal/raftfsm"
)

// Viewer reads the replicated state. It is a node or its state machine.
type Viewer interface{ View(func(raftfsm.View)) }

// scanStep is the most items that Scan reads under the lock at a time. Its steps grow to that size,
// because an examination takes only a few items of each of many lists.
const scanStep = 100

// Scan yields the items of a sorted list, from first on, while commands continue to be applied. list
// must yield those at or after an item. read runs under the lock, and the loop's body outside it.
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

// Keep is the read function of a Scan that needs only the items.
func Keep[T any](_ raftfsm.View, item T) T { return item }

// While yields the items before the first one that fails a test.
func While[T any](items iter.Seq[T], test func(T) bool) iter.Seq[T] {
	return func(yield func(T) bool) {
		for item := range items {
			if !test(item) || !yield(item) {
				return
			}
		}
	}
}
