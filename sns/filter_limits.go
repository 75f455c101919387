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
	maxFilterKeys       = 5         // distinct paths with conditions, across all alternatives
	maxFilterComplexity = 150
	maxStars            = 3   // per wildcard pattern
	maxWildcardPoints   = 100 // per policy; see wildcardPoints
)

// keySet is a set of indexes into the keys of a policy or an event pattern.
type keySet uint64

// all yields the indexes in the set in ascending order.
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

// slot holds a branch's conditions for one key.
type slot struct {
	conditions *conditions // nil if the branch does not test the key
	depth      int         // nesting depth of the key; 1 at the top level
}

// slots is one combination of $or alternatives, with a slot for each key.
type slots []slot

// expand builds the branches of a policy, or returns an error if the policy exceeds a limit.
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

// weigh computes p.costs, the cost of testing each key.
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

// combinations counts the ways to choose among the alternatives of $or. The count is capped at limit+1.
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

// expander expands a policy or an event pattern into branches.
type expander struct {
	root    *filterObject
	tree    pathTree
	keys    []int32    // path in tree of each key
	names   [][]string // path of each key, as a list of names
	maxKeys int
}

// newExpander collects the keys of a policy. The caller must reject the policy if there are more than maxKeys.
func newExpander(root *filterObject, maxKeys int) *expander {
	e := &expander{root: root, tree: newPathTree(maxKeys), maxKeys: maxKeys}
	e.collectKeys(root, rootPath, nil)
	return e
}

// expand returns all combinations of $or alternatives. The caller must already have checked their number.
func (e *expander) expand() []slots {
	return e.object([]slots{make(slots, len(e.keys))}, e.root, rootPath, 1)
}

// collectKeys adds the keys in o, whose enclosing members are named by above. It stops once there are too many keys.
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

// object adds the conditions in o to each branch. If a key occurs twice, the last occurrence wins.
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

// complexity returns the product, over all keys, of the number of conditions times the key's depth. The result is
// capped at maxFilterComplexity+1.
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

// split expands s, starting at key, into branches in which each key must either match a value or be absent, and appends
// them to branches. Their number does not exceed the complexity of s.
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

// wildcardPoints returns the total wildcard complexity of the keys in o (SNS developer guide, "Filter policy
// constraints"). The result exceeds maxWildcardPoints if a pattern has too many stars.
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

// wildcardPoints returns the wildcard complexity of one key: the sum of its patterns' points, times their number. A
// pattern scores three points per star, or only one point if it has at most one star or is in an anything-but.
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
