package sns

import (
	"math/bits"
	"slices"
	"strings"
)

// The limits of filter policies (SNS developer guide, "Filter policy
// constraints"; AWS recording test_policy_complexity).
const (
	maxFilterPolicySize = 256 << 10 // bytes
	maxFilterKeys       = 5         // paths of conditions, those of all alternatives together
	maxFilterComplexity = 150
	maxStars            = 3   // of a wildcard
	maxWildcardPoints   = 100 // of a policy
)

// keySet is a set of indexes into the keys of a policy or an event pattern.
type keySet uint64

// all goes through the set from the lowest index on.
func (s keySet) all() func(yield func(int) bool) {
	return func(yield func(int) bool) {
		for rest := s; rest != 0; rest &= rest - 1 {
			if !yield(bits.TrailingZeros64(uint64(rest))) {
				return
			}
		}
	}
}

func tooComplex() *Error { return Invalid(ReasonFilterTooComplex) }

// slot is what a branch wants of one key.
type slot struct {
	conditions *conditions // nil: nothing
	depth      int         // of the key; 1 at the top
}

// slots has one for each key.
type slots []slot

// expand makes the branches of a policy, unless it is over a limit.
func (p *FilterPolicy) expand(root *filterObject) error {
	e := newExpander(root, maxFilterKeys)
	if len(e.keys) > maxFilterKeys {
		return Invalid(ReasonFilterTooManyKeys)
	}
	if wildcardPoints(root) > maxWildcardPoints || root.combinations(maxFilterComplexity) > maxFilterComplexity {
		return tooComplex()
	}
	expanded := e.expand()
	complexity := 0
	for i := range expanded {
		complexity += expanded[i].complexity()
	}
	if complexity > maxFilterComplexity {
		return tooComplex()
	}
	p.keys = e.names
	for _, s := range expanded {
		p.branches = s.split(p.branches, 0, branch{})
	}
	p.lists = numberConditions(p.branches)
	p.weigh()
	return nil
}

// weigh works out the costs of the keys.
func (p *FilterPolicy) weigh() {
	for i := range p.costs {
		p.costs[i] = cost{value: len(p.branches), text: len(p.branches)}
	}
	for i := range p.branches {
		for _, t := range p.branches[i].terms {
			patterns := t.conditions.patterns()
			p.costs[t.key].value += patterns / patternsPerWork
			p.costs[t.key].text += patterns
		}
	}
}

// combinations counts the ways to choose among the alternatives of $or. It is exact
// only up to the limit.
func (o *filterObject) combinations(limit int) int {
	product := 1
	for _, m := range o.members {
		if m.conditions != nil {
			continue
		}
		sum := 0
		if m.object != nil {
			sum = m.object.combinations(limit)
		}
		for _, alternative := range m.alternatives {
			sum += alternative.combinations(limit)
		}
		product = min(product*min(sum, limit+1), limit+1)
	}
	return product
}

// expander makes the branches of a policy or an event pattern.
type expander struct {
	root    *filterObject
	tree    pathTree
	keys    []int32    // paths
	names   [][]string // of each key
	maxKeys int
}

// newExpander collects the keys, of which the caller must reject more than maxKeys.
func newExpander(root *filterObject, maxKeys int) *expander {
	e := &expander{root: root, tree: newPathTree(maxKeys), maxKeys: maxKeys}
	e.collectKeys(root, rootPath, nil)
	return e
}

// expand lists the combinations, whose number the caller has checked.
func (e *expander) expand() []slots {
	return e.object([]slots{make(slots, len(e.keys))}, e.root, rootPath, 1)
}

// collectKeys takes the names of the members above the object. It stops as soon as there are too many.
func (e *expander) collectKeys(o *filterObject, path int32, above []string) {
	for _, m := range o.members {
		for _, alternative := range m.alternatives {
			e.collectKeys(alternative, path, above)
		}
		switch {
		case len(e.keys) > e.maxKeys:
			return
		case m.object != nil:
			e.collectKeys(m.object, e.tree.to(path, m.name), append(above, m.name))
		case m.conditions != nil:
			if key := e.tree.to(path, m.name); !slices.Contains(e.keys, key) {
				e.keys = append(e.keys, key)
				e.names = append(e.names, strings.Split(strings.Join(append(above, m.name), "."), "."))
			}
		}
	}
}

// object adds to each of the branches what the object wants. Where a key
// is there twice the last one counts.
func (e *expander) object(branches []slots, o *filterObject, path int32, depth int) []slots {
	for _, m := range o.members {
		switch {
		case m.conditions != nil:
			key := slices.Index(e.keys, e.tree.to(path, m.name))
			for i := range branches {
				branches[i][key] = slot{conditions: m.conditions, depth: depth}
			}
		case m.object != nil:
			branches = e.object(branches, m.object, e.tree.to(path, m.name), depth+1)
		default:
			branches = e.alternatives(branches, m.alternatives, path, depth)
		}
	}
	return branches
}

func (e *expander) alternatives(branches []slots, alternatives []*filterObject, path int32, depth int) (all []slots) {
	for _, o := range alternatives {
		copies := make([]slots, len(branches))
		for i := range branches {
			copies[i] = slices.Clone(branches[i])
		}
		all = append(all, e.object(copies, o, path, depth)...)
	}
	return all
}

// complexity is the product over the keys of conditions and depth. It is bounded
// only if it is over the limit.
func (s slots) complexity() int {
	product := 1
	for _, slot := range s {
		if slot.conditions == nil {
			continue
		}
		if product *= slot.conditions.count * slot.depth; product > maxFilterComplexity {
			return maxFilterComplexity + 1
		}
	}
	return product
}

// split turns what a branch wants of the keys from one on into branches where
// each key must either have a value or have none, and appends them. They are no more
// than the complexity is.
func (s slots) split(branches []branch, key int, b branch) []branch {
	for key < len(s) && s[key].conditions == nil {
		key++
	}
	if key == len(s) {
		b.terms = slices.Clone(b.terms)
		return append(branches, b)
	}
	c := s[key].conditions
	if c.absent {
		absent := b
		absent.absent |= 1 << key
		branches = s.split(branches, key+1, absent)
	}
	if !c.onlyAbsent() {
		b.terms = append(b.terms, term{key: key, conditions: c})
		branches = s.split(branches, key+1, b)
	}
	return branches
}

// wildcardPoints adds up the points of the keys (SNS developer guide, "Filter
// policy constraints"), and is over the limit if a pattern has too many stars.
func wildcardPoints(o *filterObject) int {
	total := 0
	for _, m := range o.members {
		for _, alternative := range m.alternatives {
			total += wildcardPoints(alternative)
		}
		if m.object != nil {
			total += wildcardPoints(m.object)
		}
		if m.conditions != nil {
			total += m.conditions.wildcardPoints()
		}
	}
	return total
}

// wildcardPoints is one for a pattern with one star, three for each of several;
// and that times the number of patterns.
func (c *conditions) wildcardPoints() int {
	points, patterns := 0, 0
	for i := range c.matchers {
		for _, w := range c.matchers[i].wildcards {
			stars := w.stars()
			switch {
			case stars > maxStars:
				return maxWildcardPoints + 1
			case stars <= 1 || c.matchers[i].not:
				points++
			default:
				points += 3 * stars
			}
			patterns++
		}
	}
	return points * patterns
}
