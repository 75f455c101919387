package report

import (
	"fmt"
	"math"
	"time"
)

// Chart dimensions, in SVG units.
const (
	gutter      = 150 // left margin, which holds the lane names
	columns     = 300 // number of time slices; bounds the shapes per lane however long the run is
	columnWidth = 3
	rightEdge   = gutter + columns*columnWidth
	axisHeight  = 36
	laneHeight  = 16
	letterWidth = 7 // width that a character usually does not exceed
)

// chart is an SVG drawing whose horizontal axis is time. It grows downward as lanes are added.
type chart struct {
	from, to time.Duration

	Title  string
	Height int
	Rules  []rule
	Boxes  []box
	Paths  []path
	Labels []label
}

// The shapes of a chart. Class is a CSS class in page.css.
type (
	rule struct { // vertical line with a caption above it
		X, Y        int
		Class, Text string
	}
	box struct {
		X, Y, Width, Height int
		Class, Tip          string
	}
	path  struct{ Class, Data string }
	label struct {
		X, Y        int
		Class, Text string
	}
)

func newChart(title string, from, to time.Duration) *chart {
	c := &chart{Title: title, from: from, to: max(to, from+time.Second), Height: axisHeight}
	step := time.Duration(roundUp(float64(c.to-from) / 12))
	for t := (from + step - 1).Truncate(step); t <= c.to; t += step {
		c.Rules = append(c.Rules, rule{c.x(t), axisHeight - 4, "grid", fmt.Sprintf("%.6g s", t.Seconds())})
	}
	return c
}

// roundUp returns the smallest of 1, 2, 5, 10, 20, … that is at least v.
func roundUp(v float64) float64 {
	unit := math.Pow10(int(math.Log10(max(v, 1))))
	for _, factor := range []float64{1, 2, 5} {
		if factor*unit >= v {
			return factor * unit
		}
	}
	return 10 * unit
}

// x returns the horizontal coordinate of time t, clamped to the edges of the chart.
func (c *chart) x(t time.Duration) int {
	share := float64(min(max(t, c.from), c.to)-c.from) / float64(c.to-c.from)
	return gutter + int(share*(rightEdge-gutter))
}

func (c *chart) column(t time.Duration) int { return min((c.x(t)-gutter)/columnWidth, columns-1) }

func (c *chart) shows(from, to time.Duration) bool { return from <= c.to && to >= c.from }

// lane adds a lane at the bottom of the chart and returns the y coordinate of its top.
func (c *chart) lane(name string, height int) (y int) {
	y = c.Height
	c.Height += height + 3
	if name != "" {
		c.Labels = append(c.Labels, label{gutter - 8, y + min(height, laneHeight)/2, "name", name})
	}
	return y
}

// bar draws a time span, at least one column wide so that it is visible.
func (c *chart) bar(y int, from, to time.Duration, class, tip string) {
	c.Boxes = append(c.Boxes, box{c.x(from), y, max(c.x(to)-c.x(from), columnWidth), laneHeight, class, tip})
}

// mark draws a vertical line at the time of a violation.
func (c *chart) mark(f *finding) {
	c.Rules = append(c.Rules, rule{c.x(f.Time), laneHeight, "broken", f.Property})
}

// stretches calls draw for each run of equal cells, except for runs of the zero value.
func stretches[T comparable](cells *[columns]T, draw func(cell T, x, width int)) {
	var zero T
	for from, to := 0, 0; from < columns; from = to {
		for to < columns && cells[to] == cells[from] {
			to++
		}
		if cells[from] != zero {
			draw(cells[from], gutter+from*columnWidth, (to-from)*columnWidth)
		}
	}
}
