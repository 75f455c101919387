package sns

import "slices"

// evaluation is the state of matching one policy or pattern against a document. The next one reuses its
// memory, but nothing else. Many branches share their conditions, so it tries each on a value only once.
type evaluation struct {
	examined, limit int
	results         []conditionResult // by conditions.index
	bits            []uint64          // backs the sets of results

	parts []part  // of branch.matchesConsistently
	inner []int32 // of document.enter

	tallies   []elementTally // of branch.matchesInOneElement
	marks     []mark
	firstMark []int32
	borders   []int32 // of evaluation.search
}

// conditionResult says which values of their key match conditions.
type conditionResult struct {
	known    bool
	first    int32    // the first one, or the end of the span
	matching valueSet // nil until a branch needs all of them
}

// valueSet has a bit for each value of a span.
type valueSet []uint64

func (s valueSet) has(i int32) bool { return s[i>>6]&(1<<(i&63)) != 0 }
func (s valueSet) add(i int32)      { s[i>>6] |= 1 << (i & 63) }

// begin starts an evaluation of so many lists of conditions.
func (e *evaluation) begin(conditions, limit int) {
	e.examined, e.limit = 0, limit
	e.results, e.bits = zeroed(e.results, conditions), e.bits[:0]
}

// overLimit reports whether the evaluation has stopped. Its results then mean nothing.
func (e *evaluation) overLimit() bool { return e.examined > e.limit }

// zeroed returns n zero values, in the memory of s if they fit.
func zeroed[T any](s []T, n int) []T {
	s = slices.Grow(s[:0], n)[:n]
	clear(s)
	return s
}

// nextMatch returns the first value from one on that matches, or else to.
func (d *document) nextMatch(c *conditions, from, to int32) int32 {
	for i := from; i < to && !d.overLimit(); i++ {
		if c.match(d, &d.values[i]) {
			return i
		}
	}
	return to
}

// matchesAny reports whether a value of their key matches conditions.
func (d *document) matchesAny(c *conditions, values span) bool {
	d.examined += comparisonCost
	r := &d.results[c.index]
	if !r.known {
		r.known, r.first = true, d.nextMatch(c, values.from, values.to)
	}
	return r.first < values.to
}

// matching returns all values that match conditions for which matchesAny was called.
func (d *document) matching(c *conditions, values span) valueSet {
	r := &d.results[c.index]
	if r.matching == nil {
		words := (values.len() + 63) / 64
		if len(d.bits)+words > cap(d.bits) { // earlier sets keep their memory
			d.bits = make([]uint64, 0, 2*cap(d.bits)+words)
		}
		r.matching = zeroed(d.bits[len(d.bits):], words)
		d.bits = d.bits[:len(d.bits)+words]
		for i := r.first; i < values.to; i = d.nextMatch(c, i+1, values.to) {
			r.matching.add(i - values.from)
		}
	}
	return r.matching
}

// numberConditions gives each list of conditions of the branches its index, and returns how many there are.
func numberConditions(branches []branch) int {
	seen := map[*conditions]bool{}
	for _, b := range branches {
		for _, t := range b.terms {
			if !seen[t.conditions] {
				t.conditions.index = int32(len(seen))
				seen[t.conditions] = true
			}
		}
	}
	return len(seen)
}
