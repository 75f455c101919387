package policy

import (
	"hash/maphash"
	"slices"
	"sync/atomic"
)

// The bounds of Verdicts.
const (
	verdictSlots = 8192
	maxFactBytes = 1024 // of one verdict
)

// Verdicts is Decide with a memory of a fixed size, which changes no answer. It knows callers and
// resources by their addresses, so they must never change; nor must the texts of Facts. It is safe
// for concurrent use and takes no lock: a verdict replaces whichever had its slot.
type Verdicts struct {
	seed  maphash.Seed
	slots [verdictSlots]atomic.Pointer[remembered]
}

// NewVerdicts returns one that remembers nothing yet.
func NewVerdicts() *Verdicts { return &Verdicts{seed: maphash.MakeSeed()} }

// subject is a Query without its facts.
type subject struct {
	caller   *Identity
	resource *Resource
	action   string
	entitled bool
}

// remembered holds for every query of its subject that agrees in the facts that were read.
type remembered struct {
	subject subject
	read    []fact
	verdict Verdict
}

// Decide answers as the function of that name does.
func (c *Verdicts) Decide(q Query) Verdict {
	s := subject{q.Caller, q.Resource, q.Action, q.Entitled}
	slot := &c.slots[maphash.Comparable(c.seed, s)%verdictSlots]
	differs := func(f fact) bool { return !slices.Equal(f.values, q.fact(f.key)) }
	if r := slot.Load(); r != nil && r.subject == s && !slices.ContainsFunc(r.read, differs) {
		return r.verdict
	}
	asked := inquiry{Query: q}
	v := asked.decide()
	if sizeOf(asked.read) <= maxFactBytes {
		slot.Store(&remembered{s, asked.read, v})
	}
	return v
}

func sizeOf(facts []fact) (size int) {
	const header = 16 // of a string
	for _, f := range facts {
		size += header + len(f.key)
		for _, value := range f.values {
			size += header + len(value)
		}
	}
	return size
}
