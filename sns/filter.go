package sns

// FilterScope selects the part of a message that a filter policy applies to.
type FilterScope byte

// The filter scopes. String returns the corresponding value of the FilterPolicyScope attribute.
const (
	MessageAttributesScope FilterScope = iota // the default
	MessageBodyScope
)

func (s FilterScope) String() string {
	if s == MessageBodyScope {
		return "MessageBody"
	}
	return "MessageAttributes"
}

// FilterOutcome indicates whether a subscription gets a message, and if not, which CloudWatch metric counts it (SNS
// developer guide, "Monitoring Amazon SNS topics using CloudWatch").
type FilterOutcome byte

// The outcomes of FilterPolicy.Evaluate.
const (
	// Matched means that the message is to be delivered.
	Matched FilterOutcome = iota
	// FilteredOutMessageAttributes means that the attributes do not match.
	FilteredOutMessageAttributes
	// FilteredOutMessageBody means that the body does not match.
	FilteredOutMessageBody
	// FilteredOutNoMessageAttributes means that the policy applies to attributes, but the message has none. Even
	// {"exists": false} does not match in this case.
	FilteredOutNoMessageAttributes
	// FilteredOutInvalidAttributes means that a String.Array is not a JSON array of strings, numbers, booleans and
	// nulls.
	FilteredOutInvalidAttributes
	// FilteredOutInvalidMessageBody means that the body is not a JSON object.
	FilteredOutInvalidMessageBody
)

// FilterPolicy is a compiled filter policy. It is immutable, and so safe for concurrent use. A nil policy matches every
// message.
type FilterPolicy struct {
	scope    FilterScope
	keys     [][]string // paths that the policy tests, each as a list of names; at most maxFilterKeys
	branches []branch   // alternatives that $or expands to; at least one must match
	lists    int        // number of distinct condition lists in all branches
	costs    [maxFilterKeys]cost
}

// cost is the Payload.Work of testing a key: value is charged per value, and text per bytesPerWork bytes of text.
type cost struct{ value, text int }

// The amounts that count as one unit of work, like one value: bytes searched, patterns tried and path names followed.
const (
	bytesPerWork    = 256
	patternsPerWork = 8
	namesPerWork    = 16
)

// branch is one alternative of a policy. It matches if every term matches a value, those values do not come from
// different elements of one array, and no key in absent has a value in the same elements.
type branch struct {
	terms  []term
	absent keySet
}

// term requires that a value of one key match the conditions.
type term struct {
	key        int // index into the keys of the policy or pattern
	conditions *conditions
}

// Evaluate matches a message against the policy. Its time is linear in the number of values under the policy's keys,
// and in the number of patterns times the bytes searched (Payload.Examined). Typical policies allocate nothing once m
// has been parsed for this scope. Evaluate uses m as scratch space, so m must not be evaluated concurrently.
func (p *FilterPolicy) Evaluate(m *Payload) FilterOutcome { return p.evaluate(m, unlimited) }

// evaluate is like Evaluate, but stops and returns Matched once it has examined more than limit bytes.
func (p *FilterPolicy) evaluate(m *Payload, limit int) FilterOutcome {
	if p == nil {
		return Matched
	}
	d, unfit := m.document(p.scope)
	if unfit != Matched {
		return unfit
	}
	d.begin(p.lists, limit)
	m.work++
	var found [maxFilterKeys]span
	for i, key := range p.keys {
		found[i] = d.find(key)
		m.work += len(key)/namesPerWork + found[i].len()*p.costs[i].value + int(found[i].bytes)/bytesPerWork*p.costs[i].text
	}
	matched := false
	for i := 0; i < len(p.branches) && !matched; i++ {
		matched = p.branches[i].matches(d, found[:]) || d.overLimit()
	}
	m.examined += d.examined
	switch {
	case matched:
		return Matched
	case p.scope == MessageBodyScope:
		return FilteredOutMessageBody
	}
	return FilteredOutMessageAttributes
}

// matches reports whether the values that were found for each key satisfy the branch.
func (b *branch) matches(d *document, found []span) bool {
	d.examined += comparisonCost
	for _, t := range b.terms {
		if !d.matchesAny(t.conditions, found[t.key]) {
			return false
		}
	}
	nested, possible := b.nestedKeys(found)
	return possible && (nested == 0 || b.matchesConsistently(d, found, nested))
}

// nestedKeys returns the keys that still need the array consistency check, given that each term matches some value.
// Values outside arrays of objects or of arrays need no check. possible is false if a value of an absent key rules out
// the branch.
func (b *branch) nestedKeys(found []span) (nested keySet, possible bool) {
	for _, t := range b.terms {
		if found[t.key].nested {
			nested |= 1 << t.key
		}
	}
	for key := range b.absent.all() {
		if found[key].empty() {
			continue
		}
		if !found[key].nested || nested == 0 { // no choice of array elements can avoid this value
			return 0, false
		}
		nested |= 1 << key
	}
	if nested&(nested-1) == 0 { // a single key needs no consistency check
		return 0, true
	}
	return nested, true
}

// conditionsOf returns the conditions for a key, or nil if the branch has no term for it.
func (b *branch) conditionsOf(key int) *conditions {
	for _, t := range b.terms {
		if t.key == key {
			return t.conditions
		}
	}
	return nil
}
