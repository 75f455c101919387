package sorted

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
)

// TestSorted applies the same random changes to a List and to a slice as the model. It also checks that later changes
// do not affect a frozen copy.
func TestSorted(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	list := New(cmp.Compare[int])
	var model, then []int
	var frozen List[int]
	for step := range 60_000 {
		limit := 3000
		if step%20_000 > 10_000 {
			limit = 40 // shrink the list in this phase
		}
		v := r.IntN(3000)
		i, found := slices.BinarySearch(model, v)
		switch {
		case len(model) < limit && r.IntN(3) > 0:
			if list.Set(v); !found {
				model = slices.Insert(model, i, v)
			}
		case len(model) > 0 && step%7 == 0:
			if got := list.RemoveFirst(); got != model[0] {
				t.Fatalf("step %d: got the first item %d, want %d", step, got, model[0])
			}
			model = model[1:]
		default:
			if list.Remove(v); found {
				model = slices.Delete(model, i, i+1)
			}
		}
		if got, ok := list.Find(v); ok != slices.Contains(model, v) || ok && got != v {
			t.Fatalf("step %d: find %d: got %d, %v", step, v, got, ok)
		}
		if got, ok := list.FindFunc(func(item int) int { return item - v }); ok != slices.Contains(model, v) || ok && got != v {
			t.Fatalf("step %d: find %d with a function: got %d, %v", step, v, got, ok)
		}
		if step%500 != 0 {
			continue
		}
		if got := slices.Collect(list.All); !slices.Equal(got, model) || list.Len() != len(model) {
			t.Fatalf("step %d: got %v, want %v", step, got, model)
		}
		j, _ := slices.BinarySearch(model, v)
		if got := slices.Collect(list.From(v)); !slices.Equal(got, model[j:]) {
			t.Fatalf("step %d: from %d: got %v, want %v", step, v, got, model[j:])
		}
		if got := slices.Collect(frozen.All); !slices.Equal(got, then) {
			t.Fatalf("step %d: what was frozen has changed", step)
		}
		frozen, then = list.Freeze(), slices.Clone(model)
	}
}

func TestAppendFillsPagesAndLeavesFrozenCopiesUnchanged(t *testing.T) {
	list := New(cmp.Compare[int])
	var model []int
	for v := range 3 * pageSize {
		frozen := list.Freeze()
		list.Append(v)
		if got := slices.Collect(frozen.All); !slices.Equal(got, model) {
			t.Fatalf("after appending %d, the frozen copy is %v", v, got)
		}
		model = append(model, v)
	}
	if got := slices.Collect(list.All); !slices.Equal(got, model) || list.Len() != len(model) || len(list.pages) != 3 {
		t.Errorf("got %v with the length %d in %d pages", got, list.Len(), len(list.pages))
	}
}
