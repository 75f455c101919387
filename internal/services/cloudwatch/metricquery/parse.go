package metricquery

import (
	"slices"
	"strconv"
	"strings"
)

// node is a node in the syntax tree of an expression.
type node interface {
	eval(e *evaluation, g grid) (value, error)
}

type (
	number    float64
	reference string // the ID of a query
	metrics   string // a METRICS() call; the value is the substring that query IDs must contain
	list      []node
	// call applies a function or an operator.
	call struct {
		function function
		args     []node
	}
)

type expression struct {
	root       node
	references []reference
	metrics    []metrics
	lookup     string // "SEARCH" or "SELECT" if the expression uses it to look up metrics
	period     int    // in seconds; set if a SEARCH specifies a period
	since      uint32 // state version from which all nodes can evaluate the expression; 0 if every release can
}

// precedence lists the binary operators, from lowest to highest precedence.
var precedence = [][]string{{"OR", "||"}, {"AND", "&&"}, {"==", "!=", "<", "<=", ">", ">="}, {"+", "-"}, {"*", "/"}}

type parser struct {
	tokens
	expression
	depth int
}

func parseExpression(input []string) (expression, error) {
	p := parser{tokens: tokens{rest: input}}
	if len(input) > 2 && strings.EqualFold(input[0], "SELECT") && isWord(input[1]) && input[2] == "(" {
		p.root = p.parseSelect()
	} else {
		p.root = p.parseBinary(0)
	}
	p.expectEnd()
	return p.expression, p.err
}

func (p *parser) parseBinary(level int) node {
	if level == len(precedence) {
		return p.parseOperand()
	}
	left := p.parseBinary(level + 1)
	for slices.Contains(precedence[level], p.peek()) {
		operator := operators[p.next()]
		left = call{operator, []node{left, p.parseBinary(level + 1)}}
	}
	return left
}

// parseOperand parses a power with optional signs. The operator ^ groups from the right, and binds tighter than a sign.
func (p *parser) parseOperand() node {
	p.depth++
	defer func() { p.depth-- }()
	if p.depth > maxNesting {
		p.fail(errorf("The expression exceeds the limit of %d levels of nesting.", maxNesting))
	}
	if p.accept("-") {
		return call{operators["-"], []node{number(0), p.parseOperand()}}
	}
	base := p.parsePrimary()
	if !p.accept("^") {
		return base
	}
	p.since = seriesFunctionsVersion
	return call{operators["^"], []node{base, p.parseOperand()}}
}

func (p *parser) parsePrimary() node {
	switch token := p.peek(); {
	case p.accept("("):
		inner := p.parseBinary(0)
		p.expect(")")
		return inner
	case p.accept("["):
		return list(p.parseList("]"))
	case isNumber(token):
		n, err := strconv.ParseFloat(p.next(), 64)
		if err != nil {
			p.fail(errorf("Invalid number '%s'.", token))
		}
		return number(n)
	case isWord(token):
		if p.next(); p.accept("(") {
			return p.parseCall(token)
		}
		p.references = append(p.references, reference(token))
		return reference(token)
	}
	p.unexpected("an operand")
	return nil
}

// parseList parses one or more comma-separated expressions, followed by the closing token end.
func (p *parser) parseList(end string) []node {
	items := []node{p.parseBinary(0)}
	for p.accept(",") {
		items = append(items, p.parseBinary(0))
	}
	p.expect(end)
	return items
}

// parseCall parses a function call whose name and opening parenthesis have been consumed.
func (p *parser) parseCall(name string) node {
	switch name {
	case "SEARCH":
		return p.parseSearch()
	case "METRICS":
		return p.parseMetrics()
	case "FILL":
		return p.parseFill()
	}
	f, ok := functions[name]
	if unary := seriesFunctions[name]; unary != nil {
		f.function, f.minArgs, f.maxArgs, p.since = unary, 1, 1, seriesFunctionsVersion
	} else if !ok {
		p.fail(unsupported("the function " + name))
	}
	args := p.parseList(")")
	if len(args) < f.minArgs || len(args) > f.maxArgs {
		p.fail(errorf("Wrong number of arguments for %s.", name))
	}
	return call{f.function, args}
}

func (p *parser) parseMetrics() node {
	var m metrics
	if token := p.peek(); isQuoted(token, '"') || isQuoted(token, '\'') {
		m = metrics(p.quoted(token[0]))
	}
	p.expect(")")
	p.metrics = append(p.metrics, m)
	return m
}

func (p *parser) parseFill() node {
	c := call{fillRepeat, []node{p.parseBinary(0)}}
	p.expect(",")
	switch {
	case p.accept("LINEAR"):
		c.function, p.since = fillLinear, seriesFunctionsVersion
	case !p.accept("REPEAT"):
		c = call{fill, append(c.args, p.parseBinary(0))}
	}
	p.expect(")")
	return c
}
