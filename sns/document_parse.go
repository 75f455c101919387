package sns

import (
	"strings"

	"holdfast.internal/internal/pure/jsonscan"
)

// documentBuilder collects the values of a document in text order.
type documentBuilder struct {
	*document
	pathOf []int32         // path of each value
	copied strings.Builder // backing text of the document, if the body cannot be used directly
}

func newDocumentBuilder(keys, values int) documentBuilder {
	return documentBuilder{
		document: &document{paths: newPathTree(keys), values: make([]value, 0, values), elements: make([]element, 1)},
		pathOf:   make([]int32, 0, values),
	}
}

// copyText appends the text of a value, and returns its offset. Values are ordered by offset, so a padding byte gives
// even an empty text a unique offset.
func (b *documentBuilder) copyText(text string) (from int) {
	b.copied.WriteByte(' ')
	b.copied.WriteString(text)
	return b.copied.Len() - len(text)
}

// add appends a value whose text starts at offset from.
func (b *documentBuilder) add(path, element int32, kind jsonscan.Kind, text string, from int) *value {
	extra := 0
	switch kind {
	case jsonscan.Number:
		if n, ok := parseDecimal(text); !ok {
			kind = notANumber
		} else if len(text) > maxShortNumber {
			digits := max(0, strings.IndexFunc(text, func(c rune) bool { return c >= '1' && c <= '9' }))
			b.numbers = append(b.numbers, number{n.exponent, int32(digits), int32(digits + len(n.digits))})
			extra = len(b.numbers)
		}
	case jsonscan.String:
		if a, ok := parseAddress(text); ok {
			b.addresses = append(b.addresses, a)
			extra = len(b.addresses)
		}
	}
	b.pathOf = append(b.pathOf, path)
	b.values = append(b.values, value{int32(from), int32(from + len(text)), element, uint32(kind) | uint32(extra)<<extraShift})
	return &b.values[len(b.values)-1]
}

// finish groups the values by path, with an in-place counting sort.
func (b *documentBuilder) finish() *document {
	if b.copied.Len() > 0 {
		b.text = b.copied.String()
	}
	b.groups = make([]valueGroup, len(b.paths.nodes))
	for i, path := range b.pathOf {
		g, v := &b.groups[path], &b.values[i]
		g.to++
		g.bytes += v.to - v.from
		g.nested = g.nested || v.element != 0
	}
	var start int32
	for i := range b.groups {
		start, b.groups[i].to = start+b.groups[i].to, start
	}
	places := b.pathOf
	for i, path := range b.pathOf {
		places[i] = b.groups[path].to
		b.groups[path].to++
	}
	for i := range places {
		for j := places[i]; int(j) != i; j = places[i] {
			b.values[i], b.values[j] = b.values[j], b.values[i]
			places[i], places[j] = places[j], j
		}
	}
	return b.document
}

// level is an object or array whose end the bodyReader has not reached yet.
type level struct {
	path    int32
	element int32 // the element that contains this level's values
	array   int32 // number of the array; -1 for an object
}

// bodyReader flattens a JSON message body into a document.
type bodyReader struct {
	documentBuilder
	scanner    jsonscan.Scanner
	hasEscapes bool
	open       []level
	arrays     int32
}

// parseBody flattens a JSON object. It returns false if text is not a JSON object.
func parseBody(text string) (*document, bool) {
	r := bodyReader{scanner: jsonscan.New(text), hasEscapes: strings.Contains(text, `\`)}
	t, err := r.scanner.Next()
	if err != nil || t.Kind != jsonscan.ObjectStart {
		return nil, false
	}
	mostValues := 1 + min(strings.Count(text, ","), len(text)/len("0,"))
	r.documentBuilder = newDocumentBuilder(min(strings.Count(text, ":"), len(text)/len(`"":0,`)), mostValues)
	if r.text = text; r.hasEscapes {
		r.copied.Grow(len(text))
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
	return r.finish(), true
}

// read processes one token. If the token is a member name, read also processes the value that follows.
func (r *bodyReader) read(t jsonscan.Token) bool {
	top := r.open[len(r.open)-1]
	switch t.Kind {
	case jsonscan.ObjectEnd, jsonscan.ArrayEnd:
		r.open = r.open[:len(r.open)-1]
	case jsonscan.Name:
		path := r.paths.to(top.path, jsonscan.Unquote(r.text[t.From:t.To]))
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
		text, from := r.text[t.From:t.To], t.From
		if r.hasEscapes {
			text = jsonscan.Unquote(text)
			from = r.copyText(text)
		}
		r.add(path, in.element, t.Kind, text, from)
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

// arrayType is the type of attributes whose value is a JSON array.
const arrayType = "String.Array"

// parseAttributes builds a document from message attributes. A String.Array has any number of values, a Binary
// attribute is ignored, and any other attribute has one value.
func parseAttributes(attributes []PayloadAttribute) (*document, bool) {
	b := newDocumentBuilder(len(attributes), len(attributes))
	for i := range attributes {
		a := &attributes[i]
		base, _, _ := strings.Cut(a.DataType, ".")
		switch {
		case base == "Binary":
		case a.DataType == arrayType:
			if !b.addArray(b.paths.to(rootPath, a.Name), a.Value) {
				return nil, false
			}
		case base == "Number":
			b.addAttribute(b.paths.to(rootPath, a.Name), jsonscan.Number, a.Value)
		default:
			b.addAttribute(b.paths.to(rootPath, a.Name), jsonscan.String, a.Value)
		}
	}
	return b.finish(), true
}

var escaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

// addAttribute adds one value of an attribute. AWS matches against the escaped form of a string (SNS developer guide,
// "String value exact matching"). Here, the unescaped form matches too.
func (b *documentBuilder) addAttribute(path int32, kind jsonscan.Kind, text string) {
	v := b.add(path, 0, kind, text, b.copyText(text))
	if kind == jsonscan.String && strings.ContainsAny(text, `"\`) { // such a string is not an IP address, so extra is free
		length, _ := escaper.WriteString(&b.copied, text)
		v.tag |= hasEscapedForm | uint32(length)<<extraShift
	}
}

func (b *documentBuilder) addArray(path int32, text string) bool {
	s := jsonscan.New(text)
	t, err := s.Next()
	if err != nil || t.Kind != jsonscan.ArrayStart {
		return false
	}
	for {
		if t, err = s.Next(); err != nil {
			return false
		}
		switch {
		case t.Kind == jsonscan.ArrayEnd:
			t, err = s.Next()
			return err == nil && t.Kind == jsonscan.EndOfText
		case t.IsScalar():
			b.addAttribute(path, t.Kind, jsonscan.Unquote(text[t.From:t.To]))
		default:
			return false
		}
	}
}
