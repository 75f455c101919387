package sns

import (
	"math/bits"
	"slices"
	"unicode/utf8"
)

// The limits of event patterns. The limits on length and on wildcard stars match EventBridge's.
const (
	maxPatternLength   = 4096 // characters
	maxPatternKeys     = 64   // number of bits in a keySet
	maxPatternBranches = 1000
	maxPatternStars    = 5 // "*" characters per wildcard

	// The next two limits bound the memory of a compiled pattern (see Size).
	maxPatternLevels = 64   // nesting depth of a key
	maxPatternTerms  = 8000 // branches times keys

	// maxPatternSteps bounds one match. A step is about one operator applied to one value,
	// or a search for one wildcard in bytesPerSearchStep bytes.
	maxPatternSteps    = 1 << 22
	bytesPerSearchStep = 32
)

// EventPattern is a compiled EventBridge event pattern: a filter policy on the message body,
// with other limits. It is immutable, and safe for concurrent use.
type EventPattern struct {
	keys     [][]string
	branches []branch
	lists    int // number of distinct condition lists across all branches
	size     int

	// Every match is charged for looking up all keys, although most mismatches need only the first few.
	lookupSteps, lookupBytes int32
}

// ParseEventPattern compiles an event pattern. Any error has type *Error.
func ParseEventPattern(text string) (*EventPattern, error) {
	if utf8.RuneCountInString(text) > maxPatternLength {
		return nil, Invalid(ReasonEventPatternTooLong, maxPatternLength)
	}
	root, err := parseFilter(text, true)
	if err != nil {
		return nil, err
	}
	e := newExpander(root, maxPatternKeys)
	tooDeep := func(names []string) bool { return len(names) > maxPatternLevels }
	maxBranches := min(maxPatternBranches, maxPatternTerms/len(e.keys)) // the parser rejects empty objects, so len(e.keys) > 0
	switch {
	case len(e.keys) > maxPatternKeys || slices.ContainsFunc(e.names, tooDeep):
		return nil, Invalid(ReasonEventPatternKeys, maxPatternKeys, maxPatternLevels)
	case root.mostStars() > maxPatternStars:
		return nil, Invalid(ReasonEventPatternStars, maxPatternStars)
	case root.combinations(maxBranches) > maxBranches:
		return nil, Invalid(ReasonEventPatternBranches, maxBranches)
	}
	p := &EventPattern{keys: e.names}
	for _, key := range p.keys {
		p.lookupSteps += int32(1 + len(key)/namesPerWork)
		p.lookupBytes += int32(lookupCost(key))
	}
	for _, s := range e.expand() {
		if len(p.branches)+s.branchCount() > maxBranches {
			return nil, Invalid(ReasonEventPatternBranches, maxBranches)
		}
		p.branches = s.split(p.branches, 0, branch{})
	}
	p.lists, p.size = numberConditions(p.branches), p.estimateSize(root)
	return p, nil
}

// Match matches the pattern against the body of a Payload, and adds its cost to the Payload's Work and Examined.
// The match is undecided if the body is not a JSON object, or if it would take more than about four million steps.
func (p *EventPattern) Match(event *Payload) (matched, decided bool) {
	d, unfit := event.document(MessageBodyScope)
	if unfit != Matched {
		return false, false
	}
	matched, decided, steps := p.match(d, 0)
	event.work += steps
	event.examined += d.examined
	return matched, decided
}

// TopLevelKeys returns the sorted names of the top-level event members that the pattern tests.
func (p *EventPattern) TopLevelKeys() []string {
	names := make([]string, len(p.keys))
	for i, key := range p.keys {
		names[i] = key[0]
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// mostStars returns the largest number of "*" characters in any single wildcard.
func (o *filterObject) mostStars() (most int) {
	for _, m := range o.members {
		for _, alternative := range m.alternatives {
			most = max(most, alternative.mostStars())
		}
		if m.object != nil {
			most = max(most, m.object.mostStars())
		}
		if m.conditions != nil {
			for i := range m.conditions.matchers {
				for _, w := range m.conditions.matchers[i].wildcards {
					most = max(most, w.stars())
				}
			}
		}
	}
	return most
}

// branchCount returns the number of branches that split would produce. It is exact only up to maxPatternBranches.
func (s slots) branchCount() int {
	count := 1
	for _, slot := range s {
		if c := slot.conditions; c != nil && c.absent && !c.onlyAbsent() {
			count = min(2*count, maxPatternBranches+1)
		}
	}
	return count
}

// match reports whether a document matches a branch that uses no excluded key. It is undecided,
// and not matched, past maxPatternSteps. The document holds scratch space, so it must not be used concurrently.
func (p *EventPattern) match(d *document, excluded keySet) (matched, decided bool, steps int) {
	d.begin(p.lists, unlimited)
	d.examined += int(p.lookupBytes)
	d.spans = slices.Grow(d.spans[:0], len(p.keys))[:len(p.keys)]
	m := patternMatch{document: d, keys: p.keys, found: d.spans, steps: 1 + int(p.lookupSteps)}
	for i := 0; i < len(p.branches) && !matched && !m.exhausted; i++ {
		matched = m.branch(&p.branches[i], excluded)
	}
	return matched, !m.exhausted, m.steps
}

// patternMatch holds the state of matching one pattern against one document.
type patternMatch struct {
	*document
	keys      [][]string
	found     []span // values of each key; valid only for the keys in lookedUp
	lookedUp  keySet
	steps     int
	exhausted bool
}

// lookUp returns the values of a key, and records them in m.found.
func (m *patternMatch) lookUp(key int) span {
	if m.lookedUp&(1<<key) == 0 {
		m.lookedUp |= 1 << key
		m.found[key] = m.valuesAt(m.keys[key])
	}
	return m.found[key]
}

// spend charges for steps before they are taken, and reports whether the total stays within maxPatternSteps.
func (m *patternMatch) spend(steps int) bool {
	if m.steps+steps > maxPatternSteps {
		m.exhausted = true
		return false
	}
	m.steps += steps
	return true
}

// branch reports whether b matches. Unlike branch.matches, it has a step limit and handles any number of keys.
func (m *patternMatch) branch(b *branch, excluded keySet) bool {
	m.examined += comparisonCost
	if !m.spend(1+len(b.terms)) || b.absent&excluded != 0 {
		return false
	}
	for _, t := range b.terms {
		if excluded&(1<<t.key) != 0 || !m.term(t) {
			return false
		}
	}
	for key := range b.absent.all() {
		m.lookUp(key)
	}
	nested, possible := b.nestedKeys(m.found)
	if !possible || nested == 0 {
		return possible
	}
	steps := len(m.elements)
	for key := range nested.all() {
		steps += b.conditionsOf(key).steps(m.found[key])
	}
	switch {
	case !m.spend(steps):
		return false
	case bits.OnesCount64(uint64(nested)) > maxFilterKeys:
		return b.matchesInOneElement(m.document, m.found, nested)
	}
	return b.matchesConsistently(m.document, m.found, nested)
}

// term reports whether t matches. Conditions that several branches share are charged only on first use.
func (m *patternMatch) term(t term) bool {
	c, values := t.conditions, m.lookUp(t.key)
	return (m.results[c.index].known || m.spend(c.steps(values))) && m.matchesAny(c, values)
}

// steps returns the cost of trying the conditions on all values of a key. c is nil for a key that must be absent.
func (c *conditions) steps(values span) int {
	steps := values.len()
	if c == nil {
		return steps
	}
	for i := range c.matchers {
		m, tries := &c.matchers[i], 1
		if m.kind != equals {
			tries = max(1, len(m.texts)+len(m.wildcards))
		}
		steps += tries*values.len() + len(m.wildcards)*int(values.bytes/bytesPerSearchStep)
	}
	return steps
}
