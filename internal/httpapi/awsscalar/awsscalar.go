// Package awsscalar has the text forms of doubles and timestamps, which the AWS protocols share.
package awsscalar

import (
	"bytes"
	"errors"
	"math"
	"strconv"
	"time"
)

// AppendFloat appends f with a fraction or an exponent, so that untyped clients do not read an
// integer. The special values are NaN, Infinity and -Infinity.
func AppendFloat(dst []byte, f float64) []byte {
	switch abs := math.Abs(f); {
	case math.IsInf(f, 1):
		return append(dst, "Infinity"...)
	case math.IsInf(f, -1):
		return append(dst, "-Infinity"...)
	case math.IsNaN(f), abs >= 1e21, abs != 0 && abs < 1e-6:
		return strconv.AppendFloat(dst, f, 'E', -1, 64)
	}
	start := len(dst)
	if dst = strconv.AppendFloat(dst, f, 'f', -1, 64); bytes.IndexByte(dst[start:], '.') < 0 {
		dst = append(dst, ".0"...)
	}
	return dst
}

// ParseFloat parses a number or a special value. A number that is too large is infinite.
func ParseFloat(text []byte) (float64, bool) {
	f, err := strconv.ParseFloat(string(text), 64)
	return f, err == nil || errors.Is(err, strconv.ErrRange)
}

// EpochSeconds returns t in seconds since 1970, with milliseconds.
func EpochSeconds(t time.Time) float64 { return float64(t.UnixMilli()) / 1000 }

// AppendTime appends t in ISO 8601, with milliseconds unless they are zero.
func AppendTime(dst []byte, t time.Time) []byte {
	return t.UTC().AppendFormat(dst, "2006-01-02T15:04:05.999Z")
}

// The range of timestamps in epoch seconds: the years 1 to 9999.
const minSeconds, maxSeconds = -62135596800, 253402300799

var timeLayouts = []string{time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05", time.DateOnly}

// ParseTime parses epoch seconds or ISO 8601, where no zone means UTC. The result is in UTC, and
// has whole milliseconds.
func ParseTime(text []byte) (time.Time, bool) {
	seconds, ok := ParseFloat(text)
	for i := 0; !ok && i < len(timeLayouts); i++ {
		t, err := time.Parse(timeLayouts[i], string(text))
		seconds, ok = EpochSeconds(t), err == nil
	}
	if !ok || math.IsNaN(seconds) || seconds < minSeconds || seconds > maxSeconds {
		return time.Time{}, false
	}
	return time.UnixMilli(int64(math.Round(seconds * 1000))).UTC(), true
}
