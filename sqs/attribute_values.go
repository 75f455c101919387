package sqs

import (
	"math"
	"strconv"

	"holdfast.internal/internal/pure/unicode15"
	"holdfast.internal/pure/fields"
)

// attributeValue reads, writes and encodes one attribute's field in settings.
type attributeValue interface {
	// set stores a canonical value. It returns false if the value is not valid for this type.
	set(s *settings, a *Attribute) bool
	// get returns the attribute without its Name. The Value is empty while the attribute is unset.
	get(s *settings) Attribute
	walk(f *fields.Walk, s *settings)
}

// scalar is an attributeValue that is not a JSON document. JSON documents are parsed by package sqsapi instead.
type scalar interface {
	canonical(text string) (string, bool)
}

// number is an attributeValue for an integer within bounds.
type number[T int16 | int32] struct {
	least, most uint64
	field       func(*settings) *T
}

// canonical accepts digits only: no sign, spaces or decimal point.
func (v number[T]) canonical(text string) (string, bool) {
	n, err := strconv.ParseUint(text, 10, 31)
	return strconv.FormatUint(n, 10), err == nil && v.least <= n && n <= v.most
}

// set does not check the bounds, so that they can change without a new state version.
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

// boolean is an attributeValue for "true" or "false", in any letter case.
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

// choice is an attributeValue with two allowed words, stored as a bool.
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

// document is an attributeValue for JSON that State stores without parsing.
type document struct{ field func(*settings) *string }

func (v document) set(s *settings, a *Attribute) bool {
	*v.field(s) = a.Value
	return true
}

func (v document) get(s *settings) Attribute { return Attribute{Value: *v.field(s)} }

func (v document) walk(f *fields.Walk, s *settings) { *v.field(s) = f.Text(*v.field(s)) }

// freeText is an attributeValue for any short text, which is stored verbatim.
type freeText struct{ document }

// maxTextValue is the maximum length of a freeText value in bytes. It is the limit for a KMS key identifier (KMS API
// reference, DescribeKey).
const maxTextValue = 2048

func (freeText) canonical(text string) (string, bool) {
	return text, len(text) <= maxTextValue && ValidText([]byte(text))
}
