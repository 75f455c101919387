package sns

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/jsonscan"
)

// words is a bit set of the JSON literals true, false and null.
type words byte

func wordOf(kind jsonscan.Kind) words { return 1 << (kind - jsonscan.True) }

// conditions holds the conditions that a policy lists for one key. At least one of them must match.
type conditions struct {
	count     int // number of conditions as written in the policy
	texts     []string
	addresses []address // strings that are IP addresses, which match any notation of the same address
	numbers   []decimal
	matchers  []matcher
	index     int32 // index of this list among the policy's condition lists
	words     words
	exists    bool
	absent    bool // {"exists": false}: the key may be missing

	negates         bool // at least one matcher is an anything-but
	comparesNumbers bool
}

func (c *conditions) addText(text string) {
	if a, ok := parseAddress(text); ok {
		c.addresses = append(c.addresses, a)
		return
	}
	c.texts = append(c.texts, text)
}

// add prepares the operands of m for searching, and appends m to the matchers.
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

// onlyAbsent reports whether only a missing key can satisfy the conditions, and no value can.
func (c *conditions) onlyAbsent() bool {
	return len(c.texts)+len(c.addresses)+len(c.numbers)+len(c.matchers) == 0 && c.words == 0 && !c.exists
}

// onlyNumbers reports whether numbers are the only values that can match.
func (c *conditions) onlyNumbers() bool {
	return !c.onlyAbsent() && len(c.texts)+len(c.addresses) == 0 && c.words == 0 && !c.exists &&
		!slices.ContainsFunc(c.matchers, func(m matcher) bool { return m.kind != between })
}

// patterns returns the number of patterns that may have to be tried one by one.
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

// matchString reports whether a string matches. escaped is its escaped form, and a is its IP address; both are
// optional.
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

// matchKind identifies the comparison that a matcher performs.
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
	between // numeric range
	inRange // IP address range (cidr)
)

// matcher is one operator of a policy.
type matcher struct {
	kind                    matchKind
	not                     bool  // anything-but: inverts the match, so values of other types match too
	affixes                 int32 // number of leading texts that need to be searched (see sortAffixes)
	texts                   []string
	caseless                []caseless // compiled texts, for the operators that ignore case
	numbers                 []decimal
	wildcards               []wildcard
	low, high               *bound // bounds of a numeric range; nil means unbounded
	lowAddress, highAddress address
}

// bound is one end of a numeric range. An open bound excludes its value.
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

// covers reports whether a is in the matcher's address range. An address of the other IP version never is.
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
