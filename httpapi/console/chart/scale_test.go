package chart

import (
	"math"
	"testing"
)

func TestScaleFitsValuesOfAnySignAndMagnitude(t *testing.T) {
	for _, tt := range []struct {
		values []float64
		lastY  float64
	}{
		{[]float64{0}, 100},
		{[]float64{7, 5}, 50},
		{[]float64{0.003}, 25},
		{[]float64{-30}, 75},
		{[]float64{-15, 15, 0}, 50},
		{[]float64{math.SmallestNonzeroFloat64}, 100},
		{[]float64{-math.MaxFloat64, math.MaxFloat64}, 0},
	} {
		if s := NewScale(tt.values); s.Y(tt.values[len(tt.values)-1]) != tt.lastY {
			t.Errorf("%v: the scale %v does not put the last value at %v", tt.values, s, tt.lastY)
		}
	}
}

func TestLongAxisIncludesOldData(t *testing.T) {
	const hour, now = 3_600_000, 100 * 3_600_000
	for first, want := range map[int64]int64{now - 3*hour: now - 3*hour, now - 4*hour: now - 24*hour} {
		if got := NewLongAxis(first, now).From; got != want {
			t.Errorf("first %d: the axis starts at %d, want %d", first, got, want)
		}
	}
}
