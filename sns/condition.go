package sns

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/jsonscan"
)

// words is a set of the JSON words true, false and null.
type words byte

func wordOf(kind jsonscan.Kind) words { return 1 << (kind - jsonscan.True) }

// conditions are those of one key of a policy; one of them must match.
type conditions struct {
	count     int // as they were written
	texts     []string
	addresses []address // texts that are addresses match all ways to write them
	numbers   []decimal
	matchers  []matcher
	index     int32 // among those of the policy
	words     words
	exists    bool
	absent    bool // the key need not be there

	negates         bool // a matcher is an anything-but
	comparesNumbers bool
}

func (c *conditions) addText(text string) {
	if a, ok := parseAddress(text); ok {
		c.addresses = append(c.addresses, a)
		return
	}
	c.texts = append(c.texts, text)
}

// add prepares the operands of a matcher for searching.
func (c *conditions) add(m matcher) {
	if len(m.texts) < cap(m.texts) {
		m.texts = slices.Clone(m.texts)
	}
	switch m.kind {
	case equals:
		slices.Sort(m.texts)
	case equalsNumber:
		slices.SortFunc(m.numbers, decimal.compare)
	case hasPrefix:
		m.affixes = sortAffixes(m.texts, strings.Compare, strings.HasPrefix)
	case hasSuffix:
		m.affixes = sortAffixes(m.texts, compareFromEnd, strings.HasSuffix)
	case equalsIgnoreCase, hasPrefixIgnoreCase, hasSuffixIgnoreCase:
		m.caseless = make([]caseless, len(m.texts))
		for i, text := range m.texts {
			m.caseless[i] = newCaseless(text)
		}
	case likeWildcard, between, inRange:
	}
	c.matchers = append(c.matchers, m)
}

// finish prepares the conditions for matching.
func (c *conditions) finish() {
	c.negates = slices.ContainsFunc(c.matchers, func(m matcher) bool { return m.not })
	c.comparesNumbers = len(c.numbers) > 0 ||
		slices.ContainsFunc(c.matchers, func(m matcher) bool { return m.kind == between || m.kind == equalsNumber })
	if len(c.matchers) < cap(c.matchers) {
		c.matchers = slices.Clone(c.matchers)
	}
	slices.Sort(c.texts)
	slices.SortFunc(c.numbers, decimal.compare)
	slices.SortFunc(c.addresses, func(a, b address) int { return a.compare(&b) })
}

// onlyAbsent reports whether no value can match.
func (c *conditions) onlyAbsent() bool {
	return len(c.texts)+len(c.addresses)+len(c.numbers)+len(c.matchers) == 0 && c.words == 0 && !c.exists
}

// onlyNumbers reports whether numbers can match, and no other value.
func (c *conditions) onlyNumbers() bool {
	return !c.onlyAbsent() && len(c.texts)+len(c.addresses) == 0 && c.words == 0 && !c.exists &&
		!slices.ContainsFunc(c.matchers, func(m matcher) bool { return m.kind != between })
}

// patterns is how many patterns may have to be tried one by one.
func (c *conditions) patterns() (n int) {
	for i := range c.matchers {
		if m := &c.matchers[i]; m.kind != equals {
			n += len(m.texts) + len(m.wildcards)
		}
	}
	return n
}

// match reports whether a value of the key matches.
func (c *conditions) match(d *document, v *value) bool {
	d.examined += valueCost + comparisonCost*len(c.matchers)/2
	switch {
	case c.exists:
		return true
	case v.kind() == jsonscan.String:
		return c.matchString(&d.evaluation, d.textOf(v), d.escaped(v), d.address(v))
	case v.kind() == jsonscan.Number && c.comparesNumbers:
		n := d.decimal(v)
		return c.matchNumber(&d.evaluation, &n)
	}
	return c.negates || c.words&wordOf(v.kind()) != 0
}

// matchString takes the escaped form of a string, and the address that it is, if any.
func (c *conditions) matchString(e *evaluation, text, escaped string, a *address) bool {
	if e.containsText(c.texts, text) || escaped != "" && e.containsText(c.texts, escaped) || a != nil && e.containsAddress(c.addresses, a) {
		return true
	}
	for i := range c.matchers {
		m, found := &c.matchers[i], false
		switch m.kind {
		case equalsNumber, between:
		case inRange:
			found = a != nil && m.covers(e, a)
		default:
			found = m.foundIn(e, text) || escaped != "" && m.foundIn(e, escaped)
		}
		if found != m.not {
			return true
		}
	}
	return false
}

func (c *conditions) matchNumber(e *evaluation, n *decimal) bool {
	if e.containsNumber(c.numbers, n) {
		return true
	}
	for i := range c.matchers {
		m := &c.matchers[i]
		if found := m.kind == between && m.spans(e, n) || m.kind == equalsNumber && e.containsNumber(m.numbers, n); found != m.not {
			return true
		}
	}
	return false
}

// matchKind says what a matcher looks for.
type matchKind byte

const (
	equals matchKind = iota
	equalsNumber
	equalsIgnoreCase
	hasPrefix
	hasPrefixIgnoreCase
	hasSuffix
	hasSuffixIgnoreCase
	likeWildcard
	between // numbers
	inRange // addresses
)

// matcher is one operator of a policy.
type matcher struct {
	kind                    matchKind
	not                     bool  // anything but one of these; of what is no string, too
	affixes                 int32 // how many of texts are searched (see sortAffixes)
	texts                   []string
	caseless                []caseless // the texts, if case is ignored
	numbers                 []decimal
	wildcards               []wildcard
	low, high               *bound // nil: there is none
	lowAddress, highAddress address
}

// bound is an end of a range of numbers; an open one does not belong to it.
type bound struct {
	value decimal
	open  bool
}

func (m *matcher) spans(e *evaluation, n *decimal) bool {
	if m.low != nil {
		if c := e.compareNumbers(n, &m.low.value); c < 0 || c == 0 && m.low.open {
			return false
		}
	}
	if m.high != nil {
		if c := e.compareNumbers(n, &m.high.value); c > 0 || c == 0 && m.high.open {
			return false
		}
	}
	return true
}

// covers looks at addresses of the same version only.
func (m *matcher) covers(e *evaluation, a *address) bool {
	e.examined += 2 * comparisonCost
	return a.isV4() == m.lowAddress.isV4() && m.lowAddress.compare(a) <= 0 && a.compare(&m.highAddress) <= 0
}

func (m *matcher) foundIn(e *evaluation, text string) bool {
	switch m.kind {
	case equals:
		return e.containsText(m.texts, text)
	case hasPrefix:
		return e.hasPrefix(text, e.floor(m.texts[:m.affixes], text, strings.Compare))
	case hasSuffix:
		return e.hasSuffix(text, e.floor(m.texts[:m.affixes], text, compareFromEnd))
	case likeWildcard:
		for i := range m.wildcards {
			if m.wildcards[i].matches(e, text) {
				return true
			}
		}
	default:
		for i := range m.caseless {
			if m.caseless[i].matches(e, m.kind, text) {
				return true
			}
		}
	}
	return false
}
