package schedule

import (
	"math/rand/v2"
	"slices"
	"testing"

	"holdfast.internal/pure/clustertime"
)

func TestUntilYieldsDueItemsInOrder(t *testing.T) {
	type numbered struct {
		Slot
		n int
	}
	random := rand.New(rand.NewPCG(1, 1))
	s := New(func(a, b *numbered) int { return a.n - b.n })
	for n := range 500 {
		s.Note(&numbered{n: n}, clustertime.Time(1+random.IntN(100)))
	}
	got := slices.Collect(s.Until(60))
	var want []*numbered
	for s.Next() <= 60 {
		want = append(want, s.First())
		s.Remove(s.First())
	}
	if len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("got %d items, want the %d that First returns, in that order", len(got), len(want))
	}
	if rest := slices.Collect(s.Until(60)); len(rest) != 0 {
		t.Errorf("got %d items that are not due", len(rest))
	}
}
