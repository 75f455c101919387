package sns

import "holdfast.internal/internal/pure/jsonscan"

// document is the flattened form of a message's attributes or body, which lists the values at each JSON path. It takes
// at most 13 times the memory of the text.
type document struct {
	text      string  // backing text of the values; the body itself, unless it contains escapes
	values    []value // grouped by path, and in text order within a path
	paths     pathTree
	groups    []valueGroup // indexed by path
	numbers   []number
	addresses []address
	elements  []element // element 0 is the root, for values outside any array

	evaluation
}

// value is a JSON string, number, boolean or null. Its text is document.text[from:to], with strings unescaped.
type value struct {
	from, to int32
	element  int32  // innermost enclosing object or array that is itself an array element
	tag      uint32 // packs the kind, hasEscapedForm and extra
}

// The bit fields of value.tag.
const (
	kindMask       = 1<<4 - 1
	hasEscapedForm = 1 << 4 // the escaped form of an attribute value follows its text
	extraShift     = 5
)

// notANumber is the kind of a Number attribute whose value is not a valid number.
const notANumber = jsonscan.Kind(kindMask)

func (v *value) kind() jsonscan.Kind { return jsonscan.Kind(v.tag & kindMask) }

// extra returns the length of the escaped form, if any, or else a 1-based index into document.numbers or addresses.
func (v *value) extra() int32 { return int32(v.tag >> extraShift) }

// number is a parsed decimal whose digits are a substring of a value's text. Values of up to maxShortNumber bytes are
// parsed on demand instead, because a number would take eight times their memory.
type number struct {
	exponent int64
	from, to int32
}

const maxShortNumber = 2 // bytes

// element is an object or array that is itself an element of an array.
type element struct {
	parent int32 // index of the nearest enclosing element
	array  int32
	depth  int32 // number of enclosing elements, including the root
}

// valueGroup is a span without its start, which is the end of the previous path's group.
type valueGroup struct {
	to, bytes int32
	nested    bool
}

// span is the range of document.values that belongs to one path.
type span struct {
	from, to int32
	bytes    int32 // total length of the values' texts
	nested   bool  // at least one value is inside an element
}

func (s span) empty() bool { return s.from >= s.to }
func (s span) len() int    { return int(s.to - s.from) }

// find returns the values of a path, and charges for the lookup.
func (d *document) find(names []string) span {
	d.examined += lookupCost(names)
	return d.valuesAt(names)
}

// lookupCost returns the bytes examined that are charged for finding a path.
func lookupCost(names []string) (examined int) {
	for _, name := range names {
		examined += nameCost + len(name)
	}
	return examined
}

func (d *document) valuesAt(names []string) span {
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

// address returns the IP address that a string value represents, or nil if it is not an address.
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
