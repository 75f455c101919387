package raftfsm

import (
	"math/rand/v2"
	"testing"

	"holdfast.internal/sqs"
)

// grow adds the given number of entries, some in new terms, and returns the history after each. The first entry starts
// a new term, as under a new leader.
func grow(r *rand.Rand, h History, entries int) (all []History) {
	term := h.Mark().Start.Term + 1 + r.Uint64N(2)
	for range entries {
		h.add(h.Last+1+r.Uint64N(2), term, sqs.Time(r.Int64()))
		all = append(all, h)
		term += r.Uint64N(3) / 2
	}
	return all
}

func TestOneLogNeverContradictsItself(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	all := append(grow(r, History{}, 6*maxTermStarts), History{})
	for range 20_000 {
		a, b := all[r.IntN(len(all))], all[r.IntN(len(all))]
		if a.Contradicts(b) || a.Contradicts(b.Mark().History()) || len(a.Starts) > maxTermStarts {
			t.Fatalf("%v and %v", a, b)
		}
	}
}

func TestForksContradictEachOther(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 2))
	for range 2000 {
		shared := grow(r, History{}, 10)[r.IntN(10)]
		a, b := grow(r, shared, 10)[r.IntN(10)], grow(r, shared, 10)[r.IntN(10)]
		if !a.Contradicts(b) || !b.Contradicts(a) {
			t.Fatalf("%v and %v pass for one log", a, b)
		}
	}
}
