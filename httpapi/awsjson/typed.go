package awsjson

import (
	"math"
	"time"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsscalar"
)

// This file reads and writes the types that wire.Input and wire.Output lack.

// Has reports whether a member is present and not null.
func (v *value) Has(name string) bool { return v.member(name) != nil }

// Bool returns a boolean.
func (v *value) Bool(name string) (value, ok bool) {
	m := v.member(name)
	if m == nil || !m.scalar("a Boolean", trueKind, falseKind) {
		return false, false
	}
	return m.kind == trueKind, true
}

// Float returns a double, which may be NaN or infinite.
func (v *value) Float(name string) (float64, bool) {
	return parseScalar(v.member(name), "a Double", awsscalar.ParseFloat)
}

// Time returns a timestamp.
func (v *value) Time(name string) (time.Time, bool) {
	return parseScalar(v.member(name), "a Timestamp", awsscalar.ParseTime)
}

// parseScalar converts a number or a string. v may be nil.
func parseScalar[T any](v *value, target string, parse func([]byte) (T, bool)) (result T, ok bool) {
	if v == nil || !v.scalar(target, numberKind, stringKind) {
		return result, false
	}
	if result, ok = parse(v.text); !ok {
		v.fail(wire.ReadError(v.token() + " can not be converted to " + target))
	}
	return result, ok
}

// Floats returns a list of doubles.
func (v *value) Floats(l wire.List) (floats []float64, ok bool) {
	m := v.collection(l.JSON, listKind)
	if m == nil {
		return nil, false
	}
	values := v.document.values
	for i := m.child; i != 0; i = values[i].next {
		if values[i].kind == nullKind {
			continue
		}
		f, ok := parseScalar(&values[i], "a Double", awsscalar.ParseFloat)
		if !ok {
			return nil, false
		}
		floats = append(floats, f)
	}
	return floats, true
}

// Struct returns a member that is a structure.
func (v *value) Struct(name string) (wire.Input, bool) {
	if m := v.member(name); m != nil && m.structure() {
		return m, true
	}
	return nil, false
}

// Float writes a double.
func (w *Writer) Float(name string, value float64) {
	w.name(name)
	w.float(value)
}

// FloatItem adds a double to the open list.
func (w *Writer) FloatItem(_ wire.List, value float64) {
	w.separate()
	w.float(value)
}

// Time writes a timestamp.
func (w *Writer) Time(name string, value time.Time) { w.Float(name, awsscalar.EpochSeconds(value)) }

// TimeItem adds a timestamp to the open list.
func (w *Writer) TimeItem(l wire.List, value time.Time) {
	w.FloatItem(l, awsscalar.EpochSeconds(value))
}

// float writes a double. JSON has no NaN or infinities, so those are written as strings.
func (w *Writer) float(f float64) {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		w.buf = append(awsscalar.AppendFloat(append(w.buf, '"'), f), '"')
		return
	}
	w.buf = awsscalar.AppendFloat(w.buf, f)
}
