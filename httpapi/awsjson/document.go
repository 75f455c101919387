package awsjson

import (
	"encoding/binary"
	"math/bits"
	"unicode/utf8"
	"unsafe"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/lib/bufpool"
)

const (
	// maxValues limits the JSON values in one request. A batch of ten messages with ten attributes each has about 450.
	maxValues = 16_384
	// maxBulkValues replaces maxValues in ParseBulk. It is the most values that fit in 1 MiB.
	maxBulkValues = 1 << 19
	// maxDepth is how deep values may nest; no action needs more than seven.
	maxDepth = 32
	// keptValues and keptBytes limit the buffer capacity that a Document retains between requests.
	keptValues = 1024
	keptBytes  = 64 << 10
)

// kind is the type of a value.
type kind uint8

const (
	nullKind kind = iota + 1
	trueKind
	falseKind
	numberKind
	stringKind
	listKind
	structKind
)

// value is one JSON value in a request. The children of a list or structure form a linked list in document order.
type value struct {
	document *Document
	key      []byte // unescaped member name, if the parent is a structure
	text     []byte // text of a scalar: a number as written, or an unescaped string
	kind     kind
	child    int32 // index of the first child; 0 for none
	next     int32 // index of the next sibling; 0 for none
}

// Document is a parsed request. It can be reused for another request, which invalidates slices returned by Bytes.
type Document struct {
	values  []value
	data    []byte
	at      int
	limit   int    // maximum number of values
	scratch []byte // buffer for strings that needed unescaping
	err     error  // the first type error
}

// Errors returned by Parse. Their messages are sent to the client.
const (
	errSyntax   = wire.ReadError("The request is not valid JSON.")
	errEncoding = wire.ReadError("The request is not valid UTF-8.")
	errTooMany  = wire.ReadError("The request has too many values.")
	errTooDeep  = wire.ReadError("The request is nested too deeply.")
	errObject   = wire.ReadError("The request is not a JSON object.")
)

// Parse parses a request, which must be a single JSON object. An empty body counts as an empty object. The document
// references body until the next Parse. The error message may be shown to the client.
func (d *Document) Parse(body []byte) (wire.Input, error) { return d.parse(body, maxValues) }

// ParseBulk is like Parse with a much higher limit on the number of values, which can then occupy 40 MB.
func (d *Document) ParseBulk(body []byte) (wire.Input, error) { return d.parse(body, maxBulkValues) }

func (d *Document) parse(body []byte, limit int) (wire.Input, error) {
	d.values = d.values[:0]
	d.scratch = d.scratch[:0]
	d.data, d.at, d.limit, d.err = body, 0, limit, nil
	if !utf8.Valid(body) {
		return nil, errEncoding
	}
	d.skipSpace()
	if d.at == len(body) {
		d.values = append(d.values, value{document: d, kind: structKind})
		return &d.values[0], nil
	}
	if err := d.parseValue(nil, 0); err != nil {
		return nil, err
	}
	d.skipSpace()
	if d.at != len(body) {
		return nil, errSyntax
	}
	if d.values[0].kind != structKind {
		return nil, errObject
	}
	return &d.values[0], nil
}

// Size returns the bytes of memory used by the parsed values, excluding their text.
func (d *Document) Size() int { return len(d.values) * int(unsafe.Sizeof(value{})) }

// Release drops all references to the request and recycles buffers that have grown large. It invalidates slices
// returned by Bytes.
func (d *Document) Release() {
	d.data, d.err = nil, nil
	clear(d.values)
	d.values = d.values[:0]
	if cap(d.values) > keptValues {
		d.values = nil
	}
	if cap(d.scratch) > keptBytes {
		bufpool.Put(d.scratch)
		d.scratch = nil
	}
}

func (d *Document) skipSpace() {
	for d.at < len(d.data) {
		switch d.data[d.at] {
		case ' ', '\t', '\n', '\r':
			d.at++
		default:
			return
		}
	}
}

// peek skips whitespace and returns the next byte, or 0 at the end of the input.
func (d *Document) peek() byte {
	d.skipSpace()
	if d.at == len(d.data) {
		return 0
	}
	return d.data[d.at]
}

// parseValue parses the value at the current position and appends it and its descendants to d.values.
func (d *Document) parseValue(key []byte, depth int) (err error) {
	switch {
	case depth > maxDepth:
		return errTooDeep
	case len(d.values) == d.limit:
		return errTooMany
	}
	i := len(d.values)
	d.values = append(d.values, value{document: d, key: key})
	v := value{document: d, key: key}
	switch c := d.peek(); {
	case c == '{':
		d.values[i].kind = structKind
		return d.parseMembers(i, depth, '}')
	case c == '[':
		d.values[i].kind = listKind
		return d.parseMembers(i, depth, ']')
	case c == '"':
		v.kind = stringKind
		v.text, err = d.parseString()
	case c == '-' || '0' <= c && c <= '9':
		v.kind = numberKind
		v.text, err = d.parseNumber()
	default:
		v.kind, v.text, err = d.parseLiteral()
	}
	d.values[i] = v
	return err
}

// parseMembers parses the contents of a structure or list, including the closing delimiter.
func (d *Document) parseMembers(parent, depth int, end byte) error {
	d.at++
	if d.peek() == end {
		d.at++
		return nil
	}
	last := -1
	for {
		var key []byte
		if end == '}' {
			if d.peek() != '"' {
				return errSyntax
			}
			var err error
			if key, err = d.parseString(); err != nil {
				return err
			}
			if d.peek() != ':' {
				return errSyntax
			}
			d.at++
		}
		i := len(d.values)
		if err := d.parseValue(key, depth+1); err != nil {
			return err
		}
		if last < 0 {
			d.values[parent].child = int32(i)
		} else {
			d.values[last].next = int32(i)
		}
		last = i
		c := d.peek()
		d.at++
		switch c {
		case ',':
		case end:
			return nil
		default:
			return errSyntax
		}
	}
}

func (d *Document) parseLiteral() (kind, []byte, error) {
	for _, l := range [...]struct {
		text string
		kind kind
	}{{"null", nullKind}, {"true", trueKind}, {"false", falseKind}} {
		end := d.at + len(l.text)
		if end <= len(d.data) && string(d.data[d.at:end]) == l.text {
			text := d.data[d.at:end]
			d.at = end
			return l.kind, text, nil
		}
	}
	return 0, nil, errSyntax
}

func (d *Document) parseNumber() ([]byte, error) {
	from := d.at
	if d.data[d.at] == '-' {
		d.at++
	}
	if d.at < len(d.data) && d.data[d.at] == '0' {
		d.at++
	} else if !d.digits() {
		return nil, errSyntax
	}
	if d.at < len(d.data) && d.data[d.at] == '.' {
		d.at++
		if !d.digits() {
			return nil, errSyntax
		}
	}
	if d.at < len(d.data) && (d.data[d.at] == 'e' || d.data[d.at] == 'E') {
		d.at++
		if d.at < len(d.data) && (d.data[d.at] == '+' || d.data[d.at] == '-') {
			d.at++
		}
		if !d.digits() {
			return nil, errSyntax
		}
	}
	return d.data[from:d.at], nil
}

// digits skips a run of digits and reports whether there was at least one.
func (d *Document) digits() bool {
	from := d.at
	for d.at < len(d.data) && '0' <= d.data[d.at] && d.data[d.at] <= '9' {
		d.at++
	}
	return d.at > from
}

// parseString returns the unescaped string at the current position. If the string has no escapes, the result is a slice
// of the request body.
func (d *Document) parseString() ([]byte, error) {
	from := d.at + 1
	n := plainLength(d.data[from:])
	d.at = from + n
	if d.at == len(d.data) {
		return nil, errSyntax
	}
	if d.data[d.at] == '"' {
		d.at++
		return d.data[from : d.at-1 : d.at-1], nil
	}
	start := len(d.scratch)
	if rest := len(d.data) - from; start == 0 && cap(d.scratch) < rest {
		d.scratch = bufpool.Get(rest) // enough for all strings, because unescaping only shortens them
	}
	d.scratch = append(d.scratch, d.data[from:d.at]...)
	for d.at < len(d.data) {
		switch c := d.data[d.at]; {
		case c == '"':
			d.at++
			return d.scratch[start:len(d.scratch):len(d.scratch)], nil
		case c != '\\':
			return nil, errSyntax // unescaped control character
		}
		if err := d.unescape(); err != nil {
			return nil, err
		}
		n := plainLength(d.data[d.at:])
		d.scratch = append(d.scratch, d.data[d.at:d.at+n]...)
		d.at += n
	}
	return nil, errSyntax
}

// plainLength returns the length of the prefix of s before the first quote, backslash or control character.
func plainLength(s []byte) int {
	const ones, tops = 0x0101010101010101, 0x8080808080808080
	n := 0
	for ; n <= len(s)-8; n += 8 {
		w := binary.LittleEndian.Uint64(s[n : n+8])
		// Flipping bit 1 turns a quote into a space, so one subtraction detects both quotes and control characters.
		low, slash := w^(ones*2), w^(ones*'\\')
		stop := ((low - ones*(' '+1)) | (slash - ones)) &^ w & tops
		if stop != 0 {
			return n + bits.TrailingZeros64(stop)/8
		}
	}
	for ; n < len(s); n++ {
		if c := s[n]; c == '"' || c == '\\' || c < ' ' {
			return n
		}
	}
	return n
}
