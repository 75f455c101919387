package schedule

import (
	"container/heap"
	"iter"

	"holdfast.internal/pure/clustertime"
)

// Until yields the items that are due at or before a time, in order. It changes nothing, and its cost
// depends only on the number of items yielded. The schedule must not change meanwhile.
func (s *Schedule[T]) Until(now clustertime.Time) iter.Seq[T] {
	return func(yield func(T) bool) {
		next := &frontier[T]{of: &s.heap}
		add := func(place int) {
			if place < s.heap.Len() && s.heap.items[place].slot().at <= now {
				heap.Push(next, place)
			}
		}
		for add(0); next.Len() > 0; {
			place := heap.Pop(next).(int)
			if !yield(s.heap.items[place]) {
				return
			}
			add(2*place + 1)
			add(2*place + 2)
		}
	}
}

// frontier is a heap of the positions in another heap whose parents have been visited.
type frontier[T Item] struct {
	of     *byTime[T]
	places []int
}

func (f *frontier[T]) Len() int           { return len(f.places) }
func (f *frontier[T]) Less(i, j int) bool { return f.of.Less(f.places[i], f.places[j]) }
func (f *frontier[T]) Swap(i, j int)      { f.places[i], f.places[j] = f.places[j], f.places[i] }
func (f *frontier[T]) Push(place any)     { f.places = append(f.places, place.(int)) }

func (f *frontier[T]) Pop() any {
	last := f.places[len(f.places)-1]
	f.places = f.places[:len(f.places)-1]
	return last
}
