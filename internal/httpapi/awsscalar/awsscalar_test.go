package awsscalar

import (
	"math"
	"testing"
)

func TestFloatsNeverLookLikeIntegers(t *testing.T) {
	for want, f := range map[string]float64{
		"0.0": 0, "5.0": 5, "-0.25": -0.25, "1765977780.0": 1765977780, "1E+21": 1e21, "1.5E-07": 1.5e-7, "NaN": math.NaN(), "-Infinity": math.Inf(-1),
	} {
		text := AppendFloat([]byte("."), f)[1:]
		if back, ok := ParseFloat(text); string(text) != want || !ok || back != f && !math.IsNaN(f) {
			t.Errorf("got %s, parsed as %v, want %s", text, back, want)
		}
	}
}

func TestParseTime(t *testing.T) {
	for text, want := range map[string]string{
		"1759752000": "2025-10-06T12:00:00Z", "1.759752000123E9": "2025-10-06T12:00:00.123Z",
		"2025-10-06T14:00:00.123456+02:00": "2025-10-06T12:00:00.123Z", "2025-10-06T12:00:00+0000": "2025-10-06T12:00:00Z",
		"2025-10-06T12:00:00": "2025-10-06T12:00:00Z", "2025-10-06": "2025-10-06T00:00:00Z",
		"": "", "NaN": "", "1e999": "", "1759752000000": "", "yesterday": "",
	} {
		got := ""
		if parsed, ok := ParseTime([]byte(text)); ok {
			got = string(AppendTime(nil, parsed))
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
