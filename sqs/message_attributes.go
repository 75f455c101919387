package sqs

import (
	"crypto/md5"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"holdfast.internal/internal/pure/unicode15"
)

// MessageAttribute is an attribute that the sender attached to a message.
type MessageAttribute struct {
	Name     string
	DataType string // String, Number or Binary, optionally followed by "." and a custom label
	Value    []byte // the text of a String or Number, the bytes of a Binary
	Binary   bool   // Value was given as a BinaryValue
}

// Size returns the number of bytes that the attribute counts toward MaximumMessageSize.
func (a *MessageAttribute) Size() int { return len(a.Name) + len(a.DataType) + len(a.Value) }

// SortMessageAttributes sorts attributes bytewise by name, which is the order that AttributesDigest requires.
func SortMessageAttributes(attributes []MessageAttribute) {
	slices.SortFunc(attributes, func(a, b MessageAttribute) int { return strings.Compare(a.Name, b.Name) })
}

// AttributesDigest returns the MD5OfMessageAttributes of attributes, which must be sorted by name (SQS developer guide,
// "Calculating the MD5 message digest for message attributes").
func AttributesDigest(attributes []MessageAttribute) [md5.Size]byte {
	var stack [512]byte
	text := stack[:0]
	for i := range attributes {
		a := &attributes[i]
		text = appendDigestPart(text, a.Name)
		text = appendDigestPart(text, a.DataType)
		if a.Binary {
			text = append(text, 2)
		} else {
			text = append(text, 1)
		}
		text = appendDigestPart(text, a.Value)
	}
	return md5.Sum(text)
}

func appendDigestPart[T string | []byte](dst []byte, s T) []byte {
	return append(binary.BigEndian.AppendUint32(dst, uint32(len(s))), s...)
}

// attributeTypes lists the base types of message attributes, without custom labels.
var attributeTypes = [...]string{"String", "Number", "Binary"}

// AttributeType returns the base type of dataType (String, Number or Binary), or "" if invalid. It is case-sensitive.
func AttributeType(dataType string) string {
	base, _, _ := strings.Cut(dataType, ".")
	if !slices.Contains(attributeTypes[:], base) || len(dataType) > MaxMessageAttributeName {
		return ""
	}
	return base
}

// ValidateMessageAttributes checks the attributes of one message, which must be sorted by name, against the rules of
// SendMessage. The caller must check what only the request shows: which value fields it set, and whether it set
// several.
func ValidateMessageAttributes(attributes []MessageAttribute) *Error {
	if len(attributes) > MaxMessageAttributes {
		return Invalid(ReasonTooManyAttributes, len(attributes), MaxMessageAttributes)
	}
	for i := range attributes {
		a := &attributes[i]
		if err := validateAttributeName(a.Name); err != nil {
			return err
		}
		if i > 0 && attributes[i-1].Name == a.Name {
			return Invalid(ReasonAttributeRepeated, a.Name)
		}
		if err := validateAttributeValue(a); err != nil {
			return err
		}
	}
	return nil
}

func validateAttributeName(name string) *Error {
	switch {
	case name == "":
		return Invalid(ReasonAttributeNameEmpty)
	case len(name) > MaxMessageAttributeName:
		return Invalid(ReasonAttributeNameTooLong)
	case hasPrefixFold(name, "aws.") || hasPrefixFold(name, "amazon."):
		return Invalid(ReasonAttributeNameReserved)
	case name[0] == '.':
		return Invalid(ReasonAttributeNameLeadingDot)
	case name[len(name)-1] == '.':
		return Invalid(ReasonAttributeNameTrailingDot)
	case strings.Contains(name, ".."):
		return Invalid(ReasonAttributeNameDoubleDot)
	}
	for _, r := range name {
		if !attributeNameRune(r) {
			return Invalid(ReasonAttributeNameCharacter, fmt.Sprintf("%#x", r))
		}
	}
	return nil
}

// attributeNameRune reports whether r is allowed in an attribute name. AWS documents only ASCII, but also accepts other
// letters (AWS recording test_send_message_with_invalid_string_attributes).
func attributeNameRune(r rune) bool {
	if r < utf8.RuneSelf {
		return isAlphanumeric(byte(r)) || r == '_' || r == '-' || r == '.'
	}
	return r != utf8.RuneError && (unicode15.IsLetter(r) || unicode15.IsDigit(r))
}

func validateAttributeValue(a *MessageAttribute) *Error {
	if a.DataType == "" {
		return Invalid(ReasonAttributeTypeEmpty, a.Name)
	}
	base := AttributeType(a.DataType)
	switch {
	case base == "":
		return Invalid(ReasonAttributeTypeUnknown, a.Name)
	case len(a.Value) == 0:
		return Invalid(ReasonAttributeValueEmpty, a.Name, base)
	case a.Binary != (base == "Binary"):
		field := "String"
		if base == "Binary" {
			field = "Binary"
		}
		return Invalid(ReasonAttributeWrongField, a.Name, base, field)
	case base == "Number" && !isAttributeNumber(string(a.Value)):
		return Invalid(ReasonAttributeNotANumber, a.Name)
	case base == "String" && !ValidText(a.Value):
		return Invalid(ReasonAttributeValueCharacters, a.Name)
	}
	return nil
}

// isAttributeNumber reports whether text is a decimal number of at most 38
// digits between -10^126 and 10^126, and not closer to zero than 10^-128.
func isAttributeNumber(text string) bool {
	mantissa := text
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == 'e' || c == 'E':
			mantissa = text[:min(i, len(mantissa))]
		case (c < '0' || c > '9') && c != '+' && c != '-' && c != '.':
			return false // rejects hexadecimal, infinities and underscores, which ParseFloat would accept
		}
	}
	v, err := strconv.ParseFloat(text, 64)
	digits := significantDigits(mantissa)
	if err != nil || digits > 38 {
		return false
	}
	v = math.Abs(v)
	return digits == 0 || 1e-128 <= v && v <= 1e126
}

// significantDigits counts the digits of a number, excluding leading and trailing zeros, which AWS trims (SQS developer
// guide, "Message attribute data types").
func significantDigits(mantissa string) int {
	return len(strings.Trim(strings.ReplaceAll(strings.TrimLeft(mantissa, "+-"), ".", ""), "0"))
}

func hasPrefixFold(s, prefix string) bool {
	return len(s) >= len(prefix) && unicode15.EqualFold(s[:len(prefix)], prefix)
}

func isAlphanumeric(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9'
}
