package targetadmin

import (
	"iter"
	"slices"
	"testing"

	"holdfast.internal/raftfsm"
)

// numbers is a sorted list for Scan to read. betweenView can change it between two views.
type numbers struct {
	items       []int
	betweenView func()
	read, most  int // items read in the current view, and the maximum over all views
}

func (n *numbers) View(read func(raftfsm.View)) {
	n.read = 0
	read(raftfsm.View{})
	n.most = max(n.most, n.read)
	n.betweenView()
}

func (n *numbers) from(_ raftfsm.View, first int) iter.Seq[int] {
	i, _ := slices.BinarySearch(n.items, first)
	return While(slices.Values(n.items[i:]), func(int) bool { n.read++; return true })
}

func TestScanReleasesTheLockAndSurvivesDeletions(t *testing.T) {
	n := &numbers{}
	for i := range 10 * scanStep {
		n.items = append(n.items, i)
	}
	want := slices.Delete(slices.Clone(n.items), 1, 2)
	n.betweenView = func() { n.items = want } // remove the item at which the second step would start
	if got := slices.Collect(Scan(n, 0, n.from, Keep)); !slices.Equal(got, want) {
		t.Errorf("got %v, want each remaining item once", got)
	}
	if n.most > scanStep+1 {
		t.Errorf("read %d items under the lock, want at most %d", n.most, scanStep+1)
	}
}

// A health check reads only a few items from each of many groups, so Scan must not read far ahead.
func TestScanReadsLittleMoreThanItsCallerTakes(t *testing.T) {
	n := &numbers{betweenView: func() {}}
	for i := range scanStep {
		n.items = append(n.items, i)
	}
	const wanted = 5
	read := 0
	for item := range Scan(n, 1, n.from, func(_ raftfsm.View, item int) int { read++; return item }) {
		if item == wanted {
			break
		}
	}
	if read > 2*wanted {
		t.Errorf("read %d items for a caller who took %d", read, wanted)
	}
}

func TestShareBoundsAnExamination(t *testing.T) {
	for _, tt := range []struct {
		sizes       []int
		least, most int
	}{
		{[]int{maxExamined - 5, 5}, maxExamined - 5, maxExamined},
		{[]int{1_000_000, 5, 5}, maxExamined / 2, maxExamined - 10},
		{slices.Repeat([]int{2000}, 100), 75, 100},
		{slices.Repeat([]int{9}, 2*maxExamined), 1, 1},
	} {
		if got := Share(tt.sizes, func(size int) int { return size }); got < tt.least || got > tt.most {
			t.Errorf("%d groups: got %d, want %d to %d", len(tt.sizes), got, tt.least, tt.most)
		}
	}
}
