package metricquery

import (
	"regexp"
	"slices"
	"strings"
)

const quotedPattern = `"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'`

// A token is a number, a word, a quoted string or an operator. Any other character is a token by
// itself, which no parser accepts.
var (
	expressionToken = regexp.MustCompile(`(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?\b|\w+|[=!<>]=|&&|\|\||` + quotedPattern + `|\S`)
	searchToken     = regexp.MustCompile(`[\w/.:#-]+|` + quotedPattern + `|\S`)
	escape          = regexp.MustCompile(`\\(.)`)
)

// tokens is the input of a parser. After the first error it appears empty, so a parser needs to check err only once,
// when it has finished.
type tokens struct {
	rest []string
	err  error
}

// peek returns the next token, or "" at the end.
func (t *tokens) peek() string {
	if len(t.rest) == 0 {
		return ""
	}
	return t.rest[0]
}

func (t *tokens) next() string {
	token := t.peek()
	if token != "" {
		t.rest = t.rest[1:]
	}
	return token
}

// accept consumes the next token if it is among wanted, and reports whether it did.
func (t *tokens) accept(wanted ...string) bool {
	return slices.Contains(wanted, t.peek()) && t.next() != ""
}

func (t *tokens) expect(wanted string) {
	if !t.accept(wanted) {
		t.unexpected("'" + wanted + "'")
	}
}

func (t *tokens) expectEnd() {
	if t.peek() != "" {
		t.unexpected("the end")
	}
}

// quoted consumes a string in the given quotes, and returns its value.
func (t *tokens) quoted(quote byte) string {
	return escape.ReplaceAllString(t.raw(quote), "$1")
}

// raw consumes a string in the given quotes, and returns its contents with escape sequences intact.
func (t *tokens) raw(quote byte) string {
	if !isQuoted(t.peek(), quote) {
		t.unexpected("a string in " + string(quote) + " quotes")
		return ""
	}
	token := t.next()
	return token[1 : len(token)-1]
}

// name consumes a word, or a string in double quotes.
func (t *tokens) name() string {
	switch {
	case isQuoted(t.peek(), '"'):
		return t.quoted('"')
	case !isWord(t.peek()):
		t.unexpected("a name")
	}
	return t.next()
}

func (t *tokens) unexpected(wanted string) {
	found := "the end"
	if t.peek() != "" {
		found = "'" + t.peek() + "'"
	}
	t.fail(errorf("Syntax error: expected %s, found %s.", wanted, found))
}

// fail records err unless it is nil or there is an earlier error.
func (t *tokens) fail(err error) {
	if t.err == nil && err != nil {
		t.rest, t.err = nil, err
	}
}

func isQuoted(token string, quote byte) bool { return len(token) >= 2 && token[0] == quote }

func isWord(token string) bool {
	return token != "" && (token[0] == '_' || token[0] == ':' || isLetter(token[0]) || isDigit(token[0]))
}

func isNumber(token string) bool {
	token = strings.TrimPrefix(token, ".")
	return token != "" && isDigit(token[0])
}

func isLetter(c byte) bool { return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' }
func isDigit(c byte) bool  { return '0' <= c && c <= '9' }
