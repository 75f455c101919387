package chart

import (
	"math"
	"time"
)

// Scale is the range of a y-axis for values of any sign and magnitude. It always includes zero.
type Scale struct{ Bottom, Top float64 }

// largest keeps the height of a Scale finite. Values beyond it are drawn at the edge.
const largest = 1e300

// NewScale returns a scale with round ends that fits values.
func NewScale(values []float64) Scale {
	var low, high float64
	for _, value := range values {
		low, high = max(min(low, value), -largest), min(max(high, value), largest)
	}
	if high-low < 1/largest {
		return Scale{Top: 2}
	}
	var s Scale
	unit := math.Pow10(int(math.Floor(math.Log10(max(high, -low)))))
	if high > 0 {
		s.Top = Top(high, unit)
	}
	if low < 0 {
		s.Bottom = -Top(-low, unit)
	}
	return s
}

// Y returns the vertical position of a value, in percent.
func (s Scale) Y(value float64) float64 {
	return percent(s.Top-min(max(value, s.Bottom), s.Top), s.Top-s.Bottom)
}

// NewLongAxis is like NewAxis for data that can be up to a day old.
func NewLongAxis(first, now int64) Axis {
	if a := NewAxis(first, now); a.From <= first {
		return a
	}
	return Axis{From: now - (24 * time.Hour).Milliseconds(), To: now, step: (6 * time.Hour).Milliseconds()}
}
