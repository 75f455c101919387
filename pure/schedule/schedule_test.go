package schedule_test

import (
	"slices"
	"testing"

	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/schedule"
)

type item struct {
	schedule.Slot
	name int
}

func TestOrder(t *testing.T) {
	s := schedule.New(func(a, b *item) int { return a.name - b.name })
	items := make([]item, 7)
	for i, at := range slices.Backward([]clustertime.Time{30, 20, 20, 40, 10, 0, clustertime.Never}) {
		items[i].name = i
		s.Note(&items[i], at)
	}
	s.Note(&items[3], 15)
	s.Note(&items[1], 50) // the item keeps its earlier time
	s.Remove(&items[4])
	s.Remove(&items[5])
	var got [][2]int
	for s.Next() != clustertime.Never {
		got = append(got, [2]int{s.First().name, int(s.Next())})
		s.Remove(s.First())
	}
	if want := [][2]int{{3, 15}, {1, 20}, {2, 20}, {0, 30}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
