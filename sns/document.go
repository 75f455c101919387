package sns

import (
	"strings"

	"holdfast.internal/internal/jsonscan"
)

// document is the flattened form of the attributes or of the body of a message:
// the values of each path. What there is one of for each value has no pointers,
// so that a body of many values costs little.
type document struct {
	source    string  // the body; empty for attributes
	values    []value // those of a path together, in the order of the text
	spans     []span  // of the paths
	paths     pathTree
	texts     []string // those that do not stand in source as they are
	numbers   []number
	addresses []address
	elements  []element // 0 is what is in no array
	parts     []part    // scratch space of branch.matchesConsistently
	inner     []int32   // scratch space of document.enter

	tallies []elementTally       // scratch space of branch.matchesInOneElement
	matched map[*conditions]bool // scratch space of patternMatch
}

// maxExpectedPaths bounds what is allocated in advance, because the objects of an array share their paths.
const maxExpectedPaths = 48

func newDocument(expectedPaths int) *document {
	return &document{paths: newSizedPathTree(min(expectedPaths, maxExpectedPaths)), elements: make([]element, 1)}
}

// value is a string, a number, a boolean or a null. Its text is source[from:to],
// or one of texts.
type value struct {
	from, to int32
	path     int32
	element  int32 // the innermost object or array that is an element of an array
	extra    int32 // of a number or an address, its place in numbers or addresses, from 1
	text     int32 // place in texts, from 1
	escaped  int32 // place of its escaped form in texts, from 1
	kind     jsonscan.Kind
}

// number is a decimal whose digits are those from an offset of its text on.
type number struct {
	exponent int64
	from, to int32
	negative bool
}

// element is an element of an array, if it is an object or an array.
type element struct {
	parent int32 // the next element around it
	array  int32
	depth  int32 // the number of elements around it, the root included
}

// span are the values of a path.
type span struct {
	from, to int32
	bytes    int32 // of their texts
	nested   bool  // one of them is in an element
}

func (s span) empty() bool { return s.from >= s.to }
func (s span) len() int    { return int(s.to - s.from) }

// find returns the values of a path.
func (d *document) find(names []string) span {
	path, ok := d.paths.find(names)
	if !ok {
		return span{}
	}
	return d.spans[path]
}

// order is where the next value of a span stands.
func (d *document) order(s span) int32 { return d.values[s.from].from }

// textOf returns the text of a value, a string's unescaped.
func (d *document) textOf(v *value) string {
	if v.text > 0 {
		return d.texts[v.text-1]
	}
	return d.source[v.from:v.to]
}

func (d *document) address(v *value) *address { return &d.addresses[v.extra-1] }
func (d *document) escaped(v *value) string   { return d.texts[v.escaped-1] }

func (d *document) decimal(v *value) decimal {
	n := &d.numbers[v.extra-1]
	return decimal{digits: d.textOf(v)[n.from:n.to], exponent: n.exponent, negative: n.negative}
}

// add adds a value, whose text is given, too, if it does not stand in source.
func (d *document) add(v value, text string, inSource bool) *value {
	if !inSource {
		d.texts = append(d.texts, text)
		v.text = int32(len(d.texts))
	}
	switch v.kind {
	case jsonscan.Number:
		if n, ok := parseDecimal(text); ok {
			from := strings.Index(text, n.digits) // the digits are a part of it
			d.numbers = append(d.numbers, number{n.exponent, int32(from), int32(from + len(n.digits)), n.negative})
			v.extra = int32(len(d.numbers))
		}
	case jsonscan.String:
		if a, ok := parseAddress(text); ok {
			d.addresses = append(d.addresses, a)
			v.extra = int32(len(d.addresses))
		}
	}
	d.values = append(d.values, v)
	return &d.values[len(d.values)-1]
}

// group puts the values of each path together.
func (d *document) group() {
	d.spans = make([]span, len(d.paths.origins))
	grouped := true // as they are
	for i := range d.values {
		s := &d.spans[d.values[i].path]
		grouped = grouped && (s.to == 0 || d.values[i-1].path == d.values[i].path)
		s.to++
		s.bytes += int32(len(d.textOf(&d.values[i])))
		s.nested = s.nested || d.values[i].element != 0
	}
	if grouped {
		d.keepOrder()
		return
	}
	var start int32
	for i := range d.spans {
		s := &d.spans[i]
		start, s.from, s.to = start+s.to, start, start
	}
	values := make([]value, len(d.values))
	for i := range d.values {
		s := &d.spans[d.values[i].path]
		values[s.to] = d.values[i]
		s.to++
	}
	d.values = values
}

// keepOrder makes the spans of values that are grouped as they are.
func (d *document) keepOrder() {
	for i := int32(0); i < int32(len(d.values)); {
		s := &d.spans[d.values[i].path]
		s.from, s.to = i, i+s.to
		i = s.to
	}
}

// level is an object or array of a body that is open.
type level struct {
	path    int32
	element int32 // what its values are in
	array   int32 // -1 if it is an object
}

// bodyReader flattens a body.
type bodyReader struct {
	*document
	scanner jsonscan.Scanner
	open    []level
	arrays  int32
}

// parseBody flattens a JSON object, and returns false if the text is none.
func parseBody(text string) (*document, bool) {
	r := bodyReader{document: newDocument(strings.Count(text, `":`)), scanner: jsonscan.New(text)}
	r.source = text
	r.values = make([]value, 0, 1+strings.Count(text, ",")) // no more are possible
	t, err := r.scanner.Next()
	if err != nil || t.Kind != jsonscan.ObjectStart {
		return nil, false
	}
	r.open = append(r.open, level{path: rootPath, array: -1})
	for len(r.open) > 0 {
		if t, err = r.scanner.Next(); err != nil || !r.read(t) {
			return nil, false
		}
	}
	if t, err = r.scanner.Next(); err != nil || t.Kind != jsonscan.EndOfText {
		return nil, false
	}
	r.group()
	return r.document, true
}

// read takes one token, and with a name its value.
func (r *bodyReader) read(t jsonscan.Token) bool {
	top := r.open[len(r.open)-1]
	switch t.Kind {
	case jsonscan.ObjectEnd, jsonscan.ArrayEnd:
		r.open = r.open[:len(r.open)-1]
	case jsonscan.Name:
		path := r.paths.to(top.path, jsonscan.Unquote(r.source[t.From:t.To]))
		value, err := r.scanner.Next()
		if err != nil || value.Kind == jsonscan.EndOfText {
			return false
		}
		r.value(value, path, top)
	default:
		r.value(t, top.path, top)
	}
	return true
}

func (r *bodyReader) value(t jsonscan.Token, path int32, in level) {
	if t.IsScalar() {
		raw := r.source[t.From:t.To]
		text := raw
		if t.Kind == jsonscan.String {
			text = jsonscan.Unquote(raw)
		}
		v := value{from: int32(t.From), to: int32(t.To), path: path, element: in.element, kind: t.Kind}
		r.add(v, text, len(text) == len(raw))
		return
	}
	l := level{path: path, element: in.element, array: -1}
	if in.array >= 0 {
		l.element = int32(len(r.elements))
		around := r.elements[in.element]
		r.elements = append(r.elements, element{parent: in.element, array: in.array, depth: around.depth + 1})
	}
	if t.Kind == jsonscan.ArrayStart {
		l.array = r.arrays
		r.arrays++
	}
	r.open = append(r.open, l)
}

// escapeText is a text as it stands in JSON, if that is another.
func escapeText(text string) (escaped string, differs bool) {
	if strings.IndexByte(text, '"') < 0 && strings.IndexByte(text, '\\') < 0 {
		return "", false
	}
	return strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text), true
}
