package awsquery

import (
	"bytes"
	"time"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsscalar"
)

// This file reads and writes the types that wire.Input and wire.Output lack.

// Has reports whether a member is present.
func (n *node) Has(name string) bool { return n.member(name) != nil }

// Bool returns a boolean.
func (n *node) Bool(name string) (value, ok bool) {
	return parseScalar(n.member(name), "a Boolean", func(text []byte) (bool, bool) {
		isTrue := bytes.EqualFold(text, []byte("true"))
		return isTrue, isTrue || bytes.EqualFold(text, []byte("false"))
	})
}

// Float returns a double, which may be NaN or infinite.
func (n *node) Float(name string) (float64, bool) {
	return parseScalar(n.member(name), "a Double", awsscalar.ParseFloat)
}

// Time returns a timestamp.
func (n *node) Time(name string) (time.Time, bool) {
	return parseScalar(n.member(name), "a Timestamp", awsscalar.ParseTime)
}

// parseScalar converts the text of n, which may be nil.
func parseScalar[T any](n *node, target string, parse func([]byte) (T, bool)) (result T, ok bool) {
	if n == nil {
		return result, false
	}
	if !n.hasText {
		n.fail(errStructure)
	} else if result, ok = parse(n.text); !ok {
		n.fail(wire.ReadError("STRING_VALUE can not be converted to " + target))
	}
	return result, ok
}

// Floats returns a list of doubles.
func (n *node) Floats(l wire.List) (floats []float64, ok bool) {
	elements, ok := n.elements(n.spelling(l.Query, l.JSON), l.Member)
	for _, e := range elements {
		f, ok := parseScalar(e, "a Double", awsscalar.ParseFloat)
		if !ok {
			return nil, false
		}
		floats = append(floats, f)
	}
	return floats, ok
}

// Struct returns a member that is a structure.
func (n *node) Struct(name string) (wire.Input, bool) {
	m := n.member(name)
	if m == nil {
		return nil, false
	}
	if len(m.text) > 0 {
		n.fail(wire.ReadError("STRING_VALUE can not be converted to a Structure"))
		return nil, false
	}
	return m, true
}

// Float writes a double.
func (w *Writer) Float(name string, value float64) {
	w.open(name)
	w.buf = awsscalar.AppendFloat(w.buf, value)
	w.close(name)
}

// FloatItem adds a double to the open list.
func (w *Writer) FloatItem(l wire.List, value float64) { w.Float(element(l.Query, l.Member), value) }

// Time writes a timestamp.
func (w *Writer) Time(name string, value time.Time) {
	w.open(name)
	w.buf = awsscalar.AppendTime(w.buf, value)
	w.close(name)
}

// TimeItem adds a timestamp to the open list.
func (w *Writer) TimeItem(l wire.List, value time.Time) { w.Time(element(l.Query, l.Member), value) }
