package awsjson

import (
	"encoding/base64"
	"errors"
	"slices"
	"strconv"
	"unicode/utf8"

	"holdfast.internal/httpapi/wire"
)

// Type errors, worded as AWS's service framework words them (recorded by the LocalStack project).
const (
	errStruct    = wire.ReadError("Start of structure or map found where not expected.")
	errList      = wire.ReadError("Start of list found where not expected")
	errTextList  = wire.ReadError("Unrecognized collection type class java.lang.String")
	errBlob      = wire.ReadError("Invalid base64 encoding.")
	errIntRange  = wire.ReadError("NUMBER_VALUE is out of the range of an Integer")
	errIntFormat = wire.ReadError("NUMBER_VALUE can not be converted to an Integer")
)

// fail records err unless the request already has a type error.
func (v *value) fail(err error) {
	if v.document.err == nil {
		v.document.err = err
	}
}

// Err implements wire.Input.
func (v *value) Err() error { return v.document.err }

// member returns the last member with the given name, or nil if that member is missing or null.
func (v *value) member(name string) *value {
	var found *value
	values := v.document.values
	for i := v.child; i != 0; i = values[i].next {
		if m := &values[i]; string(m.key) == name {
			found = m
		}
	}
	if found == nil || found.kind == nullKind {
		return nil
	}
	return found
}

// token names the kind of a scalar as AWS does in its errors.
func (v *value) token() string {
	switch v.kind {
	case trueKind:
		return "TRUE_VALUE"
	case falseKind:
		return "FALSE_VALUE"
	case numberKind:
		return "NUMBER_VALUE"
	}
	return "STRING_VALUE"
}

// scalar reports whether v has one of the given kinds. If not, it records a type error for the target type.
func (v *value) scalar(target string, kinds ...kind) bool {
	if slices.Contains(kinds, v.kind) {
		return true
	}
	switch v.kind {
	case structKind:
		v.fail(errStruct)
	case listKind:
		v.fail(errList)
	default:
		v.fail(wire.ReadError(v.token() + " can not be converted to " + target))
	}
	return false
}

// Bytes implements wire.Input.
func (v *value) Bytes(name string) ([]byte, bool) {
	m := v.member(name)
	if m == nil || !m.scalar("a String", stringKind) {
		return nil, false
	}
	return m.text, true
}

// Text implements wire.Input.
func (v *value) Text(name string) (string, bool) {
	b, ok := v.Bytes(name)
	return v.validText(b), ok
}

// validText copies a string of the request. A lone surrogate in it is an error.
func (v *value) validText(b []byte) string {
	if !utf8.Valid(b) {
		v.fail(errEncoding)
		return ""
	}
	return string(b)
}

// Int implements wire.Input. A number may also be written as a string.
func (v *value) Int(name string) (int64, bool) {
	m := v.member(name)
	if m == nil || !m.scalar("an Integer", numberKind, stringKind) {
		return 0, false
	}
	n, err := strconv.ParseInt(string(m.text), 10, 32)
	switch {
	case err == nil:
		return n, true
	case errors.Is(err, strconv.ErrRange):
		m.fail(errIntRange)
	case m.kind == numberKind:
		m.fail(errIntFormat)
	default:
		m.fail(wire.ReadError("STRING_VALUE can not be converted to an Integer"))
	}
	return 0, false
}

// Blob implements wire.Input.
func (v *value) Blob(name string) ([]byte, bool) {
	text, ok := v.Bytes(name)
	if !ok {
		return nil, false
	}
	blob, err := base64.StdEncoding.AppendDecode(nil, text)
	if err != nil {
		v.fail(errBlob)
		return nil, false
	}
	return blob, true
}

// collection returns the named member if it has the wanted kind (list or structure), and nil otherwise.
func (v *value) collection(name string, want kind) *value {
	m := v.member(name)
	switch {
	case m == nil || m.kind == want:
		return m
	case m.kind == structKind:
		m.fail(errStruct)
	case m.kind == listKind:
		m.fail(errList)
	case want == listKind:
		m.fail(wire.ReadError(m.token() + " can not be converted to a List"))
	default:
		m.fail(wire.ReadError(m.token() + " can not be converted to a Map"))
	}
	return nil
}

// Texts implements wire.Input.
func (v *value) Texts(l wire.List) ([]string, bool) {
	m := v.collection(l.JSON, listKind)
	if m == nil {
		return nil, false
	}
	var texts []string
	values := v.document.values
	for i := m.child; i != 0; i = values[i].next {
		item := &values[i]
		if item.kind == nullKind {
			continue
		}
		if !item.scalar("a String", stringKind) {
			return nil, false
		}
		texts = append(texts, v.validText(item.text))
	}
	return texts, true
}

// Structs implements wire.Input.
func (v *value) Structs(l wire.List) ([]wire.Input, bool) {
	m := v.collection(l.JSON, listKind)
	if m == nil {
		return nil, false
	}
	inputs := slices.Grow([]wire.Input(nil), m.length())
	values := v.document.values
	for i := m.child; i != 0; i = values[i].next {
		if item := &values[i]; item.structure() {
			inputs = append(inputs, item)
		}
	}
	return inputs, true
}

// length returns the number of values in a list or structure.
func (v *value) length() (n int) {
	for i := v.child; i != 0; i = v.document.values[i].next {
		n++
	}
	return n
}

// structure reports whether v is a structure. For any other kind except null, it records a type error.
func (v *value) structure() bool {
	switch v.kind {
	case structKind:
		return true
	case nullKind:
	case listKind:
		v.fail(errList)
	default:
		v.fail(wire.ReadError(v.token() + " can not be converted to a Structure"))
	}
	return false
}

// TextMap implements wire.Input. Numbers and booleans are read as text. If a key is repeated, the last value wins.
func (v *value) TextMap(m wire.Map) ([]wire.Pair, bool) {
	of := v.collection(m.JSON, structKind)
	if of == nil {
		return nil, false
	}
	var pairs []wire.Pair
	values := v.document.values
	for i := of.child; i != 0; i = values[i].next {
		item := &values[i]
		switch item.kind {
		case nullKind:
			continue
		case structKind:
			item.fail(errStruct)
			return nil, false
		case listKind:
			item.fail(errTextList)
			return nil, false
		}
		if len(pairs) == maxPairs {
			v.fail(errTooMany)
			return nil, false
		}
		pairs = setPair(pairs, wire.Pair{Key: v.validText(item.key), Value: v.validText(item.text)})
	}
	return pairs, true
}

// maxPairs limits the entries in a string map. No action accepts more than 50.
const maxPairs = 1024

// setPair appends p, or replaces the value if its key is already present.
func setPair(pairs []wire.Pair, p wire.Pair) []wire.Pair {
	for i := range pairs {
		if pairs[i].Key == p.Key {
			pairs[i].Value = p.Value
			return pairs
		}
	}
	return append(pairs, p)
}

// StructMap implements wire.Input.
func (v *value) StructMap(m wire.Map) ([]wire.Entry, bool) {
	of := v.collection(m.JSON, structKind)
	if of == nil {
		return nil, false
	}
	var entries []wire.Entry
	values := v.document.values
	for i := of.child; i != 0; i = values[i].next {
		if item := &values[i]; item.structure() {
			entries = append(entries, wire.Entry{Key: v.validText(item.key), Value: item})
		}
	}
	return entries, true
}
