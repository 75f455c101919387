package sns

import (
	"errors"
	"strconv"
	"strings"

	"holdfast.internal/internal/pure/jsonscan"
)

// operator parses the operator object that starts at the current token, and adds its condition to c.
func (p *filterParser) operator(c *conditions) error {
	if p.next().Kind != jsonscan.Name {
		return p.errorHere(ReasonNoOperator)
	}
	name := p.take()
	switch name {
	case "exactly":
		return p.textOperator(c, equals, "exact")
	case "prefix", "suffix":
		return p.affix(c, name)
	case "equals-ignore-case":
		return p.textOperator(c, equalsIgnoreCase, name)
	case "wildcard":
		return p.wildcard(c)
	case "numeric":
		return p.numeric(c)
	case "anything-but":
		return p.anythingBut(c)
	case "exists":
		return p.exists(c)
	case "cidr":
		return p.cidr(c)
	}
	return p.errorHere(ReasonUnknownOperator, name)
}

// close consumes the closing brace of an operator object, or returns an error with the given reason.
func (p *filterParser) close(reason Reason) error {
	if p.next().Kind != jsonscan.ObjectEnd {
		return p.errorHere(reason)
	}
	return nil
}

// textOperator parses an operator whose operand is a string. Errors refer to the operator as shown.
func (p *filterParser) textOperator(c *conditions, kind matchKind, shown string) error {
	if p.next().Kind != jsonscan.String {
		return p.errorHere(ReasonPatternNotAString, shown)
	}
	c.add(matcher{kind: kind, texts: []string{p.take()}})
	return p.close(ReasonTwoOperators)
}

// affix parses a prefix or suffix operator, which may contain a nested equals-ignore-case.
func (p *filterParser) affix(c *conditions, name string) error {
	kind, folded, title := hasPrefix, hasPrefixIgnoreCase, "Prefix"
	if name == "suffix" {
		kind, folded, title = hasSuffix, hasSuffixIgnoreCase, "Suffix"
	}
	if p.tokens[p.at+1].Kind != jsonscan.ObjectStart {
		return p.textOperator(c, kind, name)
	}
	p.next()
	if p.next().Kind != jsonscan.Name {
		return p.errorHere(ReasonNoNestedOperator, title)
	}
	if nested := p.take(); nested != "equals-ignore-case" {
		return p.errorHere(ReasonUnknownNestedOperator, name, nested)
	}
	if err := p.textOperator(c, folded, "equals-ignore-case"); err != nil {
		return err
	}
	return p.close(ReasonTwoOperators)
}

func (p *filterParser) wildcard(c *conditions) error {
	if p.next().Kind != jsonscan.String {
		return p.errorHere(ReasonPatternNotAString, "wildcard")
	}
	w, problem := parseWildcard(p.take())
	if problem != nil {
		return p.here(problem)
	}
	c.add(matcher{kind: likeWildcard, wildcards: []wildcard{w}})
	return p.close(ReasonTwoOperators)
}

func (p *filterParser) exists(c *conditions) error {
	switch p.next().Kind {
	case jsonscan.True:
		c.exists = true
	case jsonscan.False:
		c.absent = true
	default:
		return p.errorHere(ReasonExistsNotABoolean)
	}
	return p.close(ReasonTwoOperators)
}

func (p *filterParser) cidr(c *conditions) error {
	if p.next().Kind != jsonscan.String {
		return p.errorHere(ReasonPatternNotAString, "prefix") // AWS also names "prefix" in this error
	}
	low, high, err := parseCIDR(p.take())
	if err != nil {
		return err
	}
	c.add(matcher{kind: inRange, lowAddress: low, highAddress: high})
	return p.close(ReasonTwoOperators)
}

// parseCIDR returns the first and last addresses of a CIDR range. The first is the address as given, even if it is in
// the middle of the block.
func parseCIDR(text string) (low, high address, err error) {
	parts := strings.Split(text, "/")
	for len(parts) > 0 && parts[len(parts)-1] == "" {
		parts = parts[:len(parts)-1]
	}
	if len(parts) != 2 {
		return low, high, Invalid(ReasonCIDRSlash)
	}
	bits, err := strconv.ParseInt(parts[1], 10, 32)
	if err != nil {
		return low, high, Invalid(ReasonCIDRMaskNotAnInteger)
	}
	if bits < 0 {
		return low, high, Invalid(ReasonCIDRMaskNegative)
	}
	low, ok := parseAddress(parts[0])
	switch {
	case !ok && looksLikeAddress(parts[0]):
		return low, high, Invalid(ReasonCIDRBadAddress, parts[0])
	case !ok:
		return low, high, Invalid(ReasonCIDRNotAnAddress, parts[0])
	case low.isV4() && bits > 31:
		return low, high, Invalid(ReasonCIDRMaskV4)
	case bits > 127:
		return low, high, Invalid(ReasonCIDRMaskV6)
	case low.isV4():
		bits += 96
	}
	high = low
	for i := bits; i < 128; i++ {
		high[i/8] |= 0x80 >> (i % 8)
	}
	return low, high, nil
}

// numeric parses a numeric operator: an equality, a comparison or a range.
func (p *filterParser) numeric(c *conditions) error {
	if p.next().Kind != jsonscan.ArrayStart {
		return p.errorHere(ReasonNumericNotAnArray)
	}
	if p.next().Kind != jsonscan.String {
		return p.errorHere(ReasonNumericBadMember, p.take())
	}
	m := matcher{kind: between}
	operator := p.take()
	p.next()
	d, err := p.bound(operator)
	if err != nil {
		return err
	}
	switch operator {
	case "=":
		m.low, m.high = &bound{value: d}, &bound{value: d}
	case "<", "<=":
		m.high = &bound{value: d, open: operator == "<"}
	default:
		m.low = &bound{value: d, open: operator == ">"}
		if p.tokens[p.at+1].Kind != jsonscan.ArrayEnd {
			if err := p.upperBound(&m); err != nil {
				return err
			}
			c.add(m)
			return p.close(ReasonTooManyElements)
		}
	}
	if p.next().Kind != jsonscan.ArrayEnd {
		return p.errorHere(ReasonTooManyElements)
	}
	c.add(m)
	return p.close(ReasonTooManyElements)
}

// bound parses the current token as the numeric operand of a comparison operator.
func (p *filterParser) bound(operator string) (decimal, error) {
	shown := operator
	switch operator {
	case "=":
		shown = "equals"
	case "<", "<=", ">", ">=":
	default:
		return decimal{}, p.errorHere(ReasonNumericOperator, operator)
	}
	if p.current().Kind != jsonscan.Number {
		return decimal{}, p.errorHere(ReasonNumericNotANumber, shown)
	}
	return p.comparable()
}

// comparable parses the current token as a number. It rejects a number whose value changes when converted to a double.
func (p *filterParser) comparable() (decimal, error) {
	text := p.take()
	d, _ := parseDecimal(text) // cannot fail on a JSON number
	double, err := strconv.ParseFloat(text, 64)
	read, readable := parseDecimal(strconv.FormatFloat(double, 'e', -1, 64))
	if err != nil && !errors.Is(err, strconv.ErrRange) || !readable || d.compare(read) != 0 {
		return decimal{}, p.errorHere(ReasonNumericInexact, text)
	}
	return d, nil
}

// upperBound parses the second half of a range, up to the end of its array.
func (p *filterParser) upperBound(m *matcher) error {
	if p.next().Kind != jsonscan.String {
		return p.errorHere(ReasonRangeBadMember, p.take())
	}
	operator := p.take()
	if operator != "<" && operator != "<=" {
		return p.errorHere(ReasonRangeOperator, operator)
	}
	p.next()
	d, err := p.bound(operator)
	if err != nil {
		return err
	}
	m.high = &bound{value: d, open: operator == "<"}
	if p.next().Kind != jsonscan.ArrayEnd {
		return p.errorHere(ReasonRangeTooManyTerms)
	}
	if m.low.value.compare(d) >= 0 {
		return p.errorHere(ReasonRangeEmpty)
	}
	return nil
}

// anythingBut parses the operand of an anything-but operator.
func (p *filterParser) anythingBut(c *conditions) error {
	switch p.next().Kind {
	case jsonscan.ObjectStart:
		if err := p.anythingButNested(c); err != nil {
			return err
		}
		if err := p.close(ReasonTooManyElements); err != nil {
			return err
		}
	case jsonscan.ArrayStart:
		if err := p.anythingButList(c); err != nil {
			return err
		}
	case jsonscan.String:
		c.add(matcher{kind: equals, not: true, texts: []string{p.take()}})
	case jsonscan.Number:
		d, err := p.comparable()
		if err != nil {
			return err
		}
		c.add(matcher{kind: equalsNumber, not: true, numbers: []decimal{d}})
	default:
		return p.errorHere(ReasonAnythingButValue)
	}
	return p.close(ReasonTooManyElements)
}

// anythingButList parses an anything-but list, which must hold either only strings or only numbers.
func (p *filterParser) anythingButList(c *conditions) error {
	m := matcher{kind: equals, not: true}
	for p.next().Kind != jsonscan.ArrayEnd {
		switch p.current().Kind {
		case jsonscan.String:
			m.texts = append(m.texts, p.take())
		case jsonscan.Number:
			d, err := p.comparable()
			if err != nil {
				return err
			}
			m.kind, m.numbers = equalsNumber, append(m.numbers, d)
		default:
			return p.errorHere(ReasonAnythingButListValue)
		}
	}
	if (len(m.texts) == 0) == (len(m.numbers) == 0) {
		return p.errorHere(ReasonAnythingButMixed)
	}
	c.add(m)
	return nil
}

// anythingButNested parses an operator nested in anything-but, with one pattern or a list of patterns.
func (p *filterParser) anythingButNested(c *conditions) error {
	if p.next().Kind != jsonscan.Name {
		return p.errorHere(ReasonAnythingButNoOperator)
	}
	m := matcher{not: true}
	notText := Invalid(ReasonAnythingButAffix)
	switch name := p.take(); name {
	case "prefix":
		m.kind = hasPrefix
	case "suffix":
		m.kind = hasSuffix
	case "equals-ignore-case":
		m.kind = equalsIgnoreCase
		notText = Invalid(ReasonAnythingButIgnoreCase)
	case "wildcard":
		m.kind = likeWildcard
		notText = Invalid(ReasonPatternNotAString, "wildcard")
	default:
		return p.errorHere(ReasonUnknownNestedOperator, "anything-but", name)
	}
	isList := p.next().Kind == jsonscan.ArrayStart
	if p.isPattern && p.current().Kind == jsonscan.ObjectStart && (m.kind == hasPrefix || m.kind == hasSuffix) {
		return p.errorHere(ReasonEventPatternNestedAffix)
	}
	first, last := p.at, p.at
	if isList {
		first, last = p.at+1, p.closes[p.at]-1
	}
	for _, t := range p.tokens[first : last+1] {
		if t.Kind != jsonscan.String {
			return p.here(notText)
		}
	}
	for i := first; i <= last; i++ {
		p.at, p.read = i, false
		if err := p.forbidden(&m); err != nil {
			return err
		}
	}
	if isList && p.next().Kind == jsonscan.ArrayEnd && first > last {
		return p.errorHere(ReasonFilterEmptyArray)
	}
	c.add(m)
	return nil
}

// forbidden adds the current token to the patterns that must not match.
func (p *filterParser) forbidden(m *matcher) error {
	text := p.take()
	switch m.kind {
	case likeWildcard:
		w, problem := parseWildcard(text)
		if problem != nil {
			return p.here(problem)
		}
		m.wildcards = append(m.wildcards, w)
		return nil
	case hasPrefix, hasSuffix:
		if text == "" {
			return p.errorHere(ReasonAnythingButEmptyAffix)
		}
	}
	m.texts = append(m.texts, text)
	return nil
}
