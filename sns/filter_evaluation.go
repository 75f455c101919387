package sns

import "slices"

// evaluation is the working state for matching one policy or pattern against a document. The next evaluation reuses
// only its memory. Branches often share conditions, so results are cached, and each list is tried on a value only once.
type evaluation struct {
	examined, limit int
	results         []conditionResult // indexed by conditions.index
	bits            []uint64          // backing storage for the valueSets in results

	spans []span  // scratch space for patternMatch.found
	parts []part  // scratch space for branch.matchesConsistently
	inner []int32 // scratch space for document.enter

	tallies   []elementTally // scratch space for branch.matchesInOneElement
	marks     []mark
	firstMark []int32
	borders   []int32 // scratch space for evaluation.search
}

// conditionResult caches which values of a key match a list of conditions.
type conditionResult struct {
	known    bool
	first    int32    // index of the first matching value, or the end of the span if none matches
	matching valueSet // all matching values; nil until a branch needs them
}

// valueSet has a bit for each value of a span.
type valueSet []uint64

func (s valueSet) has(i int32) bool { return s[i>>6]&(1<<(i&63)) != 0 }
func (s valueSet) add(i int32)      { s[i>>6] |= 1 << (i & 63) }

// begin resets e for an evaluation with the given number of condition lists and limit on bytes examined.
func (e *evaluation) begin(conditions, limit int) {
	e.examined, e.limit = 0, limit
	e.results, e.bits = zeroed(e.results, conditions), e.bits[:0]
}

// overLimit reports whether the evaluation has exceeded its limit, in which case its results are meaningless.
func (e *evaluation) overLimit() bool { return e.examined > e.limit }

// zeroed returns a slice of n zero values, reusing the memory of s if it is large enough.
func zeroed[T any](s []T, n int) []T {
	s = slices.Grow(s[:0], n)[:n]
	clear(s)
	return s
}

// nextMatch returns the index of the first value in [from, to) that matches c, or to if there is none.
func (d *document) nextMatch(c *conditions, from, to int32) int32 {
	for i := from; i < to && !d.overLimit(); i++ {
		if c.match(d, &d.values[i]) {
			return i
		}
	}
	return to
}

// matchesAny reports whether any of the values matches c, and caches the result.
func (d *document) matchesAny(c *conditions, values span) bool {
	d.examined += comparisonCost
	r := &d.results[c.index]
	if !r.known {
		r.known, r.first = true, d.nextMatch(c, values.from, values.to)
	}
	return r.first < values.to
}

// matching returns the set of values that match c. matchesAny must already have been called for c.
func (d *document) matching(c *conditions, values span) valueSet {
	r := &d.results[c.index]
	if r.matching == nil {
		words := (values.len() + 63) / 64
		if len(d.bits)+words > cap(d.bits) { // earlier sets keep using the old array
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

// numberConditions assigns an index to each distinct condition list in the branches, and returns their count.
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
