package checker

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"

	"holdfast.internal/jepsen/history"
)

// searchLimit is the timeout of one linearizability search.
const searchLimit = 30 * time.Second

// transition is an operation, with its effect on a sequential model whose state has type S.
type transition[S comparable] struct {
	*history.Operation
	// apply returns the state after the operation, and whether its response is valid in the given state.
	apply func(S) (next S, fits bool)
}

// firstImpossible returns the first operation whose response no linearization from the zero state explains, or nil. If
// the search times out, it records the history as undecided, using what as its description.
func firstImpossible[S comparable](v *verdict, what string, transitions []transition[S]) *history.Operation {
	switch linearizableUntil(history.Never-1, transitions) {
	case porcupine.Ok:
		return nil
	case porcupine.Unknown:
		v.undecided = append(v.undecided, fmt.Sprintf("%s: linearizability of the operations on %s could not be decided in %s", v.property, what, searchLimit))
		return nil
	}
	responded := slices.DeleteFunc(slices.Clone(transitions), func(t transition[S]) bool { return t.Return == history.Never })
	slices.SortFunc(responded, func(a, b transition[S]) int { return cmp.Compare(a.Return, b.Return) })
	first := sort.Search(len(responded)-1, func(i int) bool { return linearizableUntil(responded[i].Return, transitions) == porcupine.Illegal })
	return responded[first].Operation
}

// linearizableUntil checks the history as it stood at time end. An operation without a response must either change the
// state or be ordered after a final marker. Trying it at every position where it has no effect would double the search
// space for each such operation.
func linearizableUntil[S comparable](end time.Duration, transitions []transition[S]) porcupine.CheckResult {
	type mark struct{}
	operations := []porcupine.Operation{{Input: mark{}, Call: int64(history.Never - 1), Return: int64(history.Never)}}
	for _, t := range transitions {
		o := porcupine.Operation{Input: t, Call: int64(t.Call), Return: int64(t.Return)}
		if t.Return > end {
			o.Return = int64(history.Never)
		}
		if t.Call <= end {
			operations = append(operations, o)
		}
	}
	return porcupine.CheckOperationsTimeout(porcupine.Model{
		Init: func() any { return *new(S) },
		Step: func(state, input, _ any) (bool, any) {
			t, isTransition := input.(transition[S])
			before, beforeMark := state.(S)
			if !isTransition || !beforeMark {
				return true, mark{}
			}
			next, fits := t.apply(before)
			if t.Return > end {
				return next != before, next
			}
			return fits, next
		},
	}, operations, searchLimit)
}

// leadingTo returns the operations that were called before o returned.
func leadingTo[S comparable](o *history.Operation, transitions []transition[S]) []*history.Operation {
	var before []*history.Operation
	for _, t := range transitions {
		if t.Call <= o.Return {
			before = append(before, t.Operation)
		}
	}
	return before
}
