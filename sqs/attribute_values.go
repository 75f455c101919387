package sqs

import (
	"math"
	"strconv"

	"holdfast.internal/internal/pure/unicode15"
	"holdfast.internal/pure/fields"
)

// attributeValue is how the value of an attribute is kept in the settings.
type attributeValue interface {
	// set takes a canonical value; false if it is none of this kind.
	set(s *settings, a *Attribute) bool
	// get leaves out the Name. The Value is empty while the attribute is unset.
	get(s *settings) Attribute
	walk(f *fields.Walk, s *settings)
}

// scalar is an attributeValue that is no JSON document: those are parsed by sqsapi.
type scalar interface {
	canonical(text string) (string, bool)
}

// number is an integer within bounds.
type number[T int16 | int32] struct {
	least, most uint64
	field       func(*settings) *T
}

// canonical allows digits only: no sign, no space, no point.
func (v number[T]) canonical(text string) (string, bool) {
	n, err := strconv.ParseUint(text, 10, 31)
	return strconv.FormatUint(n, 10), err == nil && v.least <= n && n <= v.most
}

// set does not look at the bounds, so that they can change without a state version.
func (v number[T]) set(s *settings, a *Attribute) bool {
	n, err := strconv.ParseUint(a.Value, 10, 31)
	*v.field(s) = T(n)
	return err == nil && uint64(T(n)) == n
}

func (v number[T]) get(s *settings) Attribute {
	return Attribute{Value: strconv.Itoa(int(*v.field(s)))}
}

func (v number[T]) walk(f *fields.Walk, s *settings) {
	n := fields.UpTo(f, int32(*v.field(s)), math.MaxInt32)
	f.Check(int32(T(n)) == n, "attribute out of range")
	*v.field(s) = T(n)
}

func (v number[T]) bounds() (least, most uint64) { return v.least, v.most }

// boolean is true or false, in either case.
type boolean struct{ field func(*settings) *bool }

func (boolean) canonical(text string) (string, bool) {
	return unicode15.ToLower(text), unicode15.EqualFold(text, "true") || unicode15.EqualFold(text, "false")
}

func (v boolean) set(s *settings, a *Attribute) bool {
	text, ok := v.canonical(a.Value)
	*v.field(s) = text == "true"
	return ok
}

func (v boolean) get(s *settings) Attribute { return Attribute{Value: strconv.FormatBool(*v.field(s))} }

func (v boolean) walk(f *fields.Walk, s *settings) { *v.field(s) = f.Bool(*v.field(s)) }

// choice is one of two words.
type choice struct {
	off, on string
	field   func(*settings) *bool
}

func (v choice) canonical(text string) (string, bool) { return text, text == v.off || text == v.on }

func (v choice) set(s *settings, a *Attribute) bool {
	text, ok := v.canonical(a.Value)
	*v.field(s) = text == v.on
	return ok
}

func (v choice) get(s *settings) Attribute {
	if *v.field(s) {
		return Attribute{Value: v.on}
	}
	return Attribute{Value: v.off}
}

func (v choice) walk(f *fields.Walk, s *settings) { *v.field(s) = f.Bool(*v.field(s)) }

// document is JSON that State keeps and does not look into.
type document struct{ field func(*settings) *string }

func (v document) set(s *settings, a *Attribute) bool {
	*v.field(s) = a.Value
	return true
}

func (v document) get(s *settings) Attribute { return Attribute{Value: *v.field(s)} }

func (v document) walk(f *fields.Walk, s *settings) { *v.field(s) = f.Text(*v.field(s)) }

// freeText is any short text, kept as a document is.
type freeText struct{ document }

// maxTextValue is the longest value of a freeText, in bytes: that of a KMS
// key's identifier (KMS API reference, DescribeKey).
const maxTextValue = 2048

func (freeText) canonical(text string) (string, bool) {
	return text, len(text) <= maxTextValue && ValidText([]byte(text))
}
