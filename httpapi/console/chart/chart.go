// Package chart computes the positions of the lines and labels of a time series chart. It does no I/O; a template
// produces the SVG. All positions are percentages of the plot area, measured from its top left corner, so that a chart
// scales to any width while its text keeps its size.
package chart

import (
	"fmt"
	"math"
	"strings"
	"time"
)

// Axis is the time range of a chart, in Unix milliseconds.
type Axis struct {
	From, To int64
	step     int64 // milliseconds between axis ticks
}

// NewAxis returns the shortest standard time range that ends at now and includes first, so that the few minutes of data
// from a new node are not lost on a three-hour axis.
func NewAxis(first, now int64) Axis {
	const ticks = 3
	var step int64
	for _, d := range []time.Duration{5 * time.Minute, 15 * time.Minute, 30 * time.Minute, time.Hour} {
		if step = d.Milliseconds(); now-first <= ticks*step {
			break
		}
	}
	return Axis{From: now - ticks*step, To: now, step: step}
}

// X returns the horizontal position of a timestamp, in percent.
func (a Axis) X(ms int64) float64 { return percent(float64(ms-a.From), float64(a.To-a.From)) }

// Ticks returns the timestamps of the axis ticks, which are multiples of the step.
func (a Axis) Ticks() (ticks []int64) {
	for ms := a.From - a.From%a.step + a.step; ms <= a.To; ms += a.step {
		ticks = append(ticks, ms)
	}
	return ticks
}

// Path returns the d attribute of an SVG path through values, on a scale from 0 to top. The line is interrupted at nil
// values and where two times are more than gap apart. An isolated value is drawn as a dot.
func (a Axis) Path(times []int64, values []*float64, top float64, gap time.Duration) string {
	var d strings.Builder
	for i, value := range values {
		if value == nil {
			continue
		}
		x, y := a.X(times[i]), percent(top-*value, top)
		if i == 0 || values[i-1] == nil || times[i]-times[i-1] > gap.Milliseconds() {
			fmt.Fprintf(&d, "M%g %gh0", x, y)
		} else {
			fmt.Fprintf(&d, "L%g %g", x, y)
		}
	}
	return d.String()
}

// Top returns the maximum of a y-axis that fits highest: a round, even multiple of unit.
func Top(highest, unit float64) float64 {
	for decade := unit; ; decade *= 10 {
		for _, n := range []float64{2, 4, 6, 10} {
			if n*decade >= highest {
				return n * decade
			}
		}
	}
}

func percent(part, whole float64) float64 { return math.Round(part/whole*1000) / 10 }
