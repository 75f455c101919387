package sns

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/jsonscan"
	"holdfast.internal/internal/pure/unicode15"
)

// orKey introduces alternatives if its value qualifies (see filterParser.alternatives). Otherwise it is an ordinary
// key.
const orKey = "$or"

// reservedKeys must not be used as keys in an alternative of $or (see "$or" in AWS's event-ruler).
var reservedKeys = []string{
	"<", "<=", "=", ">", ">=", "anything-but", "cidr", "date-after", "date-before", "date-on-or-after", "date-on-or-before",
	"equals-ignore-case", "exactly", "exists", "in-date-range", "ip-address-in-range", "ip-address-not-in-range",
	"not-equals-ignore-case", "not-wildcard", "numeric", "prefix", "regex", "suffix", "wildcard",
}

// EmptyFilterPolicy reports whether a FilterPolicy attribute means "no policy": it is empty, or an empty object.
func EmptyFilterPolicy(text string) bool {
	rest, ok := strings.CutPrefix(unicode15.TrimSpace(text), "{")
	return text == "" || ok && unicode15.TrimSpace(rest) == "}"
}

// ParseFilterPolicy compiles a filter policy (SNS developer guide, "Amazon SNS message filtering") in time linear in
// its length. Any error is an *Error.
func ParseFilterPolicy(text string, scope FilterScope) (*FilterPolicy, error) {
	if len(text) > maxFilterPolicySize {
		return nil, Invalid(ReasonFilterTooLong)
	}
	root, err := parseFilter(text, false)
	if err != nil {
		return nil, err
	}
	if scope == MessageAttributesScope && root.nested() {
		return nil, Invalid(ReasonFilterNested)
	}
	compiled := &FilterPolicy{scope: scope}
	if err := compiled.expand(root); err != nil {
		return nil, err
	}
	return compiled, nil
}

// parseFilter reads the syntax that filter policies and event patterns share.
func parseFilter(text string, isPattern bool) (*filterObject, error) {
	p := filterParser{text: text, isPattern: isPattern}
	if err := p.scan(); err != nil {
		return nil, err
	}
	return p.policy()
}

// filterObject is a JSON object in a policy. All of its members must match.
type filterObject struct{ members []filterMember }

// filterMember is a member of a filterObject. Exactly one of conditions, object and alternatives is set.
type filterMember struct {
	name         string
	conditions   *conditions
	object       *filterObject
	alternatives []*filterObject // set for $or

	rawName, rawValue string // source text of the name and the value
}

// nested reports whether o contains a nested object, not counting the alternatives of $or themselves.
func (o *filterObject) nested() bool {
	return slices.ContainsFunc(o.members, func(m filterMember) bool {
		return m.object != nil || slices.ContainsFunc(m.alternatives, (*filterObject).nested)
	})
}

// filterParser parses the tokens of a policy. It reports errors at the same position as AWS's parser, which is normally
// just after the current token. For a string that has not been read yet, the position is just after the opening quote,
// and for a member name, it is that of the following token.
type filterParser struct {
	text   string
	tokens []jsonscan.Token // all tokens of the text, ending with jsonscan.EndOfText
	closes []int            // for each opening token, the index of its closing token
	at     int              // index of the current token
	read   bool             // the current token is a string that take has read

	isPattern bool // the text is an event pattern
}

// scan tokenizes the text, or returns the JSON syntax error.
func (p *filterParser) scan() error {
	s := jsonscan.New(p.text)
	var open []int
	for {
		t, err := s.Next()
		if err != nil {
			return syntaxError(err, FilterPolicyAttribute, p.text)
		}
		switch t.Kind {
		case jsonscan.ObjectStart, jsonscan.ArrayStart:
			open = append(open, len(p.tokens))
		case jsonscan.ObjectEnd, jsonscan.ArrayEnd:
			p.closes[open[len(open)-1]] = len(p.tokens)
			open = open[:len(open)-1]
		case jsonscan.EndOfText, jsonscan.Name, jsonscan.String, jsonscan.Number, jsonscan.True, jsonscan.False, jsonscan.Null:
		}
		p.tokens = append(p.tokens, t)
		p.closes = append(p.closes, len(p.closes))
		if t.Kind == jsonscan.EndOfText {
			return nil
		}
	}
}

func (p *filterParser) current() jsonscan.Token { return p.tokens[p.at] }

// next advances to the next token and returns it.
func (p *filterParser) next() jsonscan.Token {
	p.at++
	p.read = false
	return p.tokens[p.at]
}

// take returns the text of the current token, unescaped if it is a string or a name.
func (p *filterParser) take() string {
	t := p.current()
	if t.Kind == jsonscan.String {
		p.read = true
	}
	if t.Kind == jsonscan.String || t.Kind == jsonscan.Name {
		return jsonscan.Unquote(p.text[t.From:t.To])
	}
	return p.text[t.From:t.To]
}

func (p *filterParser) errorHere(reason Reason, args ...any) *Error {
	return p.here(Invalid(reason, args...))
}

// here returns a copy of e with the parser's current position.
func (p *filterParser) here(e *Error) *Error {
	t := p.current()
	offset := t.To
	switch {
	case t.Kind == jsonscan.String && p.read:
		offset = t.End()
	case t.Kind == jsonscan.String:
		offset = t.From
	case t.Kind == jsonscan.Name:
		value := p.tokens[p.at+1]
		offset = value.To
		if value.Kind == jsonscan.String {
			offset = value.From
		}
	}
	return e.at(FilterPolicyAttribute, p.text, offset)
}

func (p *filterParser) policy() (*filterObject, error) {
	if p.current().Kind != jsonscan.ObjectStart {
		return nil, p.errorHere(ReasonFilterNotAnObject)
	}
	return p.object()
}

// object parses the object that starts at the current token.
func (p *filterParser) object() (*filterObject, error) {
	o := &filterObject{}
	for p.next().Kind != jsonscan.ObjectEnd {
		m, err := p.member()
		if err != nil {
			return nil, err
		}
		o.members = append(o.members, m)
	}
	if len(o.members) == 0 {
		return nil, p.errorHere(ReasonFilterEmptyObject)
	}
	return o, nil
}

func (p *filterParser) member() (m filterMember, err error) {
	name, value := p.current(), p.at+1
	m.rawName, m.rawValue = p.text[name.From:name.To], p.text[p.tokens[value].From:p.tokens[p.closes[value]].To]
	m.name = p.take()
	switch kind := p.next().Kind; {
	case kind == jsonscan.ArrayStart && m.name == orKey && p.alternatives(p.at):
		for p.next().Kind != jsonscan.ArrayEnd {
			o, err := p.object()
			if err != nil {
				return m, err
			}
			m.alternatives = append(m.alternatives, o)
		}
	case kind == jsonscan.ArrayStart:
		m.conditions, err = p.conditions()
	case kind == jsonscan.ObjectStart:
		m.object, err = p.object()
	default:
		err = p.errorHere(ReasonFilterBadMember, m.name)
	}
	return m, err
}

// alternatives reports whether the array at token index start is a valid $or list: at least two objects, none of which
// is empty or has a reserved key.
func (p *filterParser) alternatives(start int) bool {
	count := 0
	for i := start + 1; i < p.closes[start]; i = p.closes[i] + 1 {
		if p.tokens[i].Kind != jsonscan.ObjectStart || p.closes[i] == i+1 {
			return false
		}
		for name := i + 1; name < p.closes[i]; name = p.closes[name+1] + 1 {
			t := p.tokens[name]
			if slices.Contains(reservedKeys, jsonscan.Unquote(p.text[t.From:t.To])) {
				return false
			}
		}
		count++
	}
	return count >= 2
}

// conditions parses the array of conditions that starts at the current token.
func (p *filterParser) conditions() (*conditions, error) {
	c := &conditions{}
	for p.next().Kind != jsonscan.ArrayEnd {
		c.count++
		switch t := p.current(); t.Kind {
		case jsonscan.String:
			c.addText(p.take())
		case jsonscan.Number:
			d, _ := parseDecimal(p.take()) // cannot fail on a JSON number
			c.numbers = append(c.numbers, d)
		case jsonscan.True, jsonscan.False, jsonscan.Null:
			c.words |= wordOf(t.Kind)
		case jsonscan.ObjectStart:
			if err := p.operator(c); err != nil {
				return nil, err
			}
		default:
			return nil, p.errorHere(ReasonFilterBadValue)
		}
	}
	if c.count == 0 {
		return nil, p.errorHere(ReasonFilterEmptyArray)
	}
	c.finish()
	return c, nil
}
