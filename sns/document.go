package sns

import "holdfast.internal/internal/pure/jsonscan"

// document is the flattened form of the attributes or of the body of a message:
// the values of each path. It takes at most 13 times the memory of the text.
type document struct {
	text      string  // of the values: the body itself, unless that has escapes
	values    []value // those of a path together, in the order of the text
	paths     pathTree
	groups    []valueGroup // by path
	numbers   []number
	addresses []address
	elements  []element // 0 is what is in no array

	evaluation
}

// value is a string, a number, a boolean or a null. Its text is text[from:to], a string's unescaped.
type value struct {
	from, to int32
	element  int32  // the innermost object or array that is an element of an array
	tag      uint32 // its kind, hasEscapedForm and extra
}

// The parts of a value's tag.
const (
	kindMask       = 1<<4 - 1
	hasEscapedForm = 1 << 4 // that of an attribute, which follows its text
	extraShift     = 5
)

// notANumber is the kind of an attribute of the type Number whose value is none.
const notANumber = jsonscan.Kind(kindMask)

func (v *value) kind() jsonscan.Kind { return jsonscan.Kind(v.tag & kindMask) }

// extra is the length of the escaped form, or else the place in numbers or addresses, from 1.
func (v *value) extra() int32 { return int32(v.tag >> extraShift) }

// number is a decimal whose digits are a part of a value's text. The shortest numbers have none, because
// it would take eight times their memory.
type number struct {
	exponent int64
	from, to int32
}

const maxShortNumber = 2 // bytes

// element is an element of an array, if it is an object or an array.
type element struct {
	parent int32 // the next element around it
	array  int32
	depth  int32 // the number of elements around it, the root included
}

// valueGroup is a span that begins where that of the previous path ends.
type valueGroup struct {
	to, bytes int32
	nested    bool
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
	for _, name := range names {
		d.examined += nameCost + len(name)
	}
	path, ok := d.paths.find(names)
	if !ok {
		return span{}
	}
	g := d.groups[path]
	return span{from: d.groups[path-1].to, to: g.to, bytes: g.bytes, nested: g.nested}
}

func (d *document) textOf(v *value) string { return d.text[v.from:v.to] }

// escaped returns the escaped form of a string, or "" if it has none.
func (d *document) escaped(v *value) string {
	if v.tag&hasEscapedForm == 0 {
		return ""
	}
	return d.text[v.to : v.to+v.extra()]
}

// address returns nil if a string is none.
func (d *document) address(v *value) *address {
	if v.tag&hasEscapedForm != 0 || v.extra() == 0 {
		return nil
	}
	return &d.addresses[v.extra()-1]
}

// decimal returns the value of a number.
func (d *document) decimal(v *value) decimal {
	text := d.textOf(v)
	if v.extra() == 0 {
		short, _ := parseDecimal(text)
		return short
	}
	n := &d.numbers[v.extra()-1]
	return decimal{digits: text[n.from:n.to], exponent: n.exponent, negative: text[0] == '-'}
}
