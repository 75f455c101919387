package yamlfile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v3"
)

// source is the text of a file, addressed like the positions of nodes.
type source struct {
	runes      []rune
	lineStarts []int
}

func newSource(text string) source {
	s := source{runes: []rune(text), lineStarts: []int{0}}
	for i, r := range s.runes {
		if strings.ContainsRune("\n\u0085\u2028\u2029", r) { // the line breaks of YAML 1.1
			s.lineStarts = append(s.lineStarts, i+1)
		}
	}
	return s
}

func (s source) offset(node *yaml.Node) int {
	return min(s.lineStarts[min(node.Line, len(s.lineStarts))-1]+node.Column-1, len(s.runes))
}

// followsColon reports whether a colon precedes a value, which tells {a: } from {a}.
func (s source) followsColon(value *yaml.Node) bool {
	for _, r := range slices.Backward(s.runes[:s.offset(value)]) {
		if !unicode.IsSpace(r) {
			return r == ':'
		}
	}
	return false
}

// after returns the next few characters behind an unquoted scalar.
func (s source) after(scalar *yaml.Node) string {
	rest := s.runes[min(s.offset(scalar)+len([]rune(scalar.Value)), len(s.runes)):]
	return string(rest[:min(len(rest), 3)])
}

// spansLines reports whether YAML has joined several lines into a scalar without quotes. Joining leaves a space or a
// line break, and a value that differs from the text at its position.
func (s source) spansLines(node *yaml.Node) bool {
	if node.Kind != yaml.ScalarNode || node.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0 || !strings.ContainsAny(node.Value, " \n") {
		return false
	}
	value, rest := []rune(node.Value), s.runes[s.offset(node):]
	for len(rest) < len(value) || !slices.Equal(rest[:len(value)], value) {
		n := lengthOfPreamble(rest)
		if n == 0 {
			return true
		}
		rest = rest[n:]
	}
	return strings.Contains(node.Value, "\n")
}

// lengthOfPreamble returns the length of the space, comment, anchor, tag or block header at the start of text, or 0.
// These can stand between the position of a node and its value.
func lengthOfPreamble(text []rune) int {
	var end int
	switch {
	case len(text) == 0:
	case unicode.IsSpace(text[0]):
		end = 1
	case text[0] == '#':
		end = slices.Index(text, '\n')
	case strings.ContainsRune("&!>|", text[0]):
		end = slices.IndexFunc(text, unicode.IsSpace)
	}
	return max(end, 0)
}

// warnings finds the places in and below a node where YAML probably reads something other than what was meant.
func (s source) warnings(node *yaml.Node, depth int) (found []Problem) {
	warn := func(at *yaml.Node, message string) {
		if message != "" {
			found = append(found, Problem{at.Line, fmt.Sprintf(message, at.Column)})
		}
	}
	if node.Kind == yaml.ScalarNode {
		warn(node, s.scalarWarning(node))
	}
	for i, child := range node.Content {
		switch {
		case node.Kind == yaml.SequenceNode && isUnquoted(child) && s.spansLines(child) && (node.Style&yaml.FlowStyle != 0 || strings.Contains(child.Value, " - ")):
			warn(child, "the list item at column %d continues on the next line; check the commas and the indentation, or put quotes around it")
		case node.Style&yaml.FlowStyle == 0:
		case node.Kind == yaml.MappingNode && i%2 == 0:
			warn(child, s.keyWarning(node, i, depth))
		case node.Kind == yaml.SequenceNode && i > 0 && isSplitNumber(node.Content[i-1], child):
			warn(child, "the comma before column %d splits a number into two list items; remove it, or put a space after it")
		}
		found = append(found, s.warnings(child, depth+1)...)
	}
	return found
}

func isUnquoted(node *yaml.Node) bool {
	return node.Kind == yaml.ScalarNode && node.Style == 0 && node.Value != ""
}

// keyWarning checks the key at an index of a mapping in braces. YAML reads any text without ": " as a key.
func (s source) keyWarning(mapping *yaml.Node, index, depth int) string {
	key, value := mapping.Content[index], mapping.Content[index+1]
	switch {
	case key.Kind != yaml.ScalarNode || !IsNull(value) || value.Value != "":
		return ""
	case isUnquoted(key) && keyAndValue.MatchString(key.Value):
		return "the text at column %d is read as one key without a value; put a space after its colon"
	case s.followsColon(value):
		return ""
	case index > 0 && isUnquoted(mapping.Content[index-1]):
		return "the comma before column %d ends a value, so the rest is read as a key without a value; put quotes around a value that contains a comma"
	case depth == 1: // a section that only lists names, as in queues: {orders, invoices}
		return ""
	}
	return "the text at column %d is read as a key without a value; write {key: value}, or put quotes around text in braces"
}

var (
	keyAndValue = regexp.MustCompile(`^\pL[\w.-]*:`)
	// Two numbers of three digits, as in [200,404], are more likely a list.
	thousands      = regexp.MustCompile(`^\D?([1-9]\d?,\d|[1-9]\d\d,0)\d\d(\.\d+)?$`)
	curlyQuoted    = regexp.MustCompile(`^[“”„‘’‚«].*[“”‘’»]$`)
	invisibleEdge  = regexp.MustCompile(`^[\pZ\x{200b}\x{feff}]|[\pZ\x{200b}\x{feff}]$|:\x{a0}`)
	foreignComment = regexp.MustCompile(`^(//|/\*).*\s|\s//\s`)
	numberSign     = regexp.MustCompile(`^ #\d`)
)

func isSplitNumber(a, b *yaml.Node) bool {
	return isUnquoted(a) && isUnquoted(b) && a.Line == b.Line && b.Column == a.Column+len([]rune(a.Value))+1 &&
		thousands.MatchString(a.Value+","+b.Value)
}

func (s source) scalarWarning(node *yaml.Node) string {
	switch {
	case node.Style == yaml.FoldedStyle && node.Value == "":
		return `the > at column %d starts an empty block of text; for the operator, write ">"`
	case !isUnquoted(node):
		return ""
	case curlyQuoted.MatchString(node.Value):
		return `the curly quotes at column %d are read as part of the text; use straight quotes (")`
	case invisibleEdge.MatchString(node.Value):
		return "the text at column %d has a no-break or zero-width space, which is read as part of it; use regular spaces"
	case foreignComment.MatchString(node.Value):
		return "the text at column %d contains // or /*, which is read as part of it; start a comment with #, or put quotes around the text"
	case node.Tag == "!!str" && numberSign.MatchString(s.after(node)):
		return "the value at column %d ends before the #, which starts a comment; put quotes around the value, or a space after the #"
	}
	return ""
}
