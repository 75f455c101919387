package policy

import (
	"math"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/internal/pure/unicode15"
)

// valueType is the type of value that a condition operator compares, such as number or date.
type valueType struct {
	expected string // description of a valid value, for error messages
	// canonical normalizes a value for the operator's test. It returns false if the value is not of this type.
	canonical func(text string) (string, bool)
}

var (
	numberType  = &valueType{"a number", canonicalNumber}
	dateType    = &valueType{"a date such as 2030-01-31 or 2030-01-31T12:00:00Z, or seconds since 1970", canonicalDate}
	boolType    = &valueType{"true or false", canonicalBool}
	addressType = &valueType{"an IP address or a CIDR block", canonicalAddress}
	arnType     = &valueType{"an ARN with six parts, such as arn:aws:sns:*:111122223333:*", canonicalARN}
)

// read returns the normalized form of text, or text unchanged if it is invalid. A nil *valueType stands for strings,
// which are not trimmed or normalized.
func (t *valueType) read(text string) (value string, valid bool) {
	if t == nil {
		return text, true
	}
	if value, valid = t.canonical(unicode15.TrimSpace(text)); valid {
		return value, true
	}
	return text, false
}

func canonicalNumber(text string) (string, bool) {
	n, err := strconv.ParseFloat(text, 64)
	return text, err == nil && !math.IsNaN(n) && !math.IsInf(n, 0)
}

func canonicalBool(text string) (string, bool) {
	return text, unicode15.EqualFold(text, "true") || unicode15.EqualFold(text, "false")
}

var upperDate = strings.NewReplacer("t", "T", " ", "T", "z", "Z")

// canonicalDate accepts the ISO 8601 forms that identify one instant, so a time of day requires a time zone.
func canonicalDate(text string) (string, bool) {
	if _, err := strconv.ParseUint(text, 10, 64); err == nil {
		// Reject 8 digits (probably YYYYMMDD) and 12 or more (probably milliseconds), which would be misread as
		// seconds.
		return text, len(text) != 8 && len(text) < 12
	}
	if _, ok := parseDate(text); ok {
		return text, true
	}
	text = upperDate.Replace(text)
	for _, form := range []string{"2006-01-02T15:04:05", "2006-01-02T15:04", "20060102T150405"} {
		for _, zone := range []string{"Z07:00", "Z0700", "Z07"} {
			if t, err := time.Parse(form+zone, text); err == nil {
				return t.Format(time.RFC3339Nano), true
			}
		}
	}
	return "", false
}

// canonicalAddress converts an IPv4-mapped CIDR block to IPv4, the form in which addresses are compared.
func canonicalAddress(text string) (string, bool) {
	const mappedBits = 96
	block, err := netip.ParsePrefix(text)
	switch {
	case err != nil:
		_, err = netip.ParseAddr(text)
	case block.Addr().Is4In6() && block.Bits() >= mappedBits:
		text = netip.PrefixFrom(block.Addr().Unmap(), block.Bits()-mappedBits).String()
	}
	return text, err == nil
}

// canonicalARN expands a trailing * to cover any missing parts of an ARN pattern.
func canonicalARN(text string) (string, bool) {
	if text == "*" {
		return text, true
	}
	if missing := arnParts - 1 - strings.Count(text, ":"); missing > 0 {
		if !strings.HasSuffix(text, "*") {
			return "", false
		}
		text += strings.Repeat(":*", missing)
	}
	prefix, _, _ := strings.Cut(text, ":")
	return text, like(new(budget), "arn", prefix)
}
