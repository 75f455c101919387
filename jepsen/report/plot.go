package report

import (
	"fmt"
	"math"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

const (
	plotHeight = 150
	maxPoints  = 150 // maximum number of points in a curve
)

// interval aggregates the client operations in the time span of one point of a plot.
type interval struct {
	rates     [len(shadeClasses)]float64 // operations per second, indexed by shade
	latencies []time.Duration            // sorted latencies of successful requests, excluding long polls
}

// intervals divides the run into equal intervals of at least one second.
func (h *record) intervals() []interval {
	list := make([]interval, min(maxPoints, h.end/time.Second))
	length := h.end / time.Duration(len(list))
	for _, o := range h.operations {
		if !o.Kind.ByClient() {
			continue
		}
		in := &list[min(max(int(lastHeard(o)/length), 0), len(list)-1)]
		in.rates[shadeOf(o)] += 1 / length.Seconds()
		if o.Outcome == history.OK && o.Wait <= 0 {
			in.latencies = append(in.latencies, o.Return-o.Call)
		}
	}
	for _, in := range list {
		slices.Sort(in.latencies)
	}
	return list
}

// percentile returns the p-th percentile latency by the nearest-rank method. in.latencies must not be empty.
func (in interval) percentile(p int) time.Duration {
	return in.latencies[(len(in.latencies)*p+99)/100-1]
}

func drawRates(c *chart, intervals []interval) {
	var top float64
	for _, in := range intervals {
		top = max(top, slices.Max(in.rates[:]))
	}
	top = roundUp(top)
	p := newPlot(c, intervals, "0", fmt.Sprintf("%g/s", top/2), fmt.Sprintf("%g/s", top))
	for _, s := range []shade{noResponse, unserved, responded} {
		p.curve(shadeClasses[s], func(in interval) (float64, bool) { return in.rates[s] / top, true })
	}
}

func drawLatencies(c *chart, intervals []interval) {
	const bottom, decades = 100 * time.Microsecond, 5
	p := newPlot(c, intervals, "0.1 ms", "1 ms", "10 ms", "100 ms", "1 s", "10 s or more")
	for _, percent := range []int{99, 50} {
		p.curve(fmt.Sprint("p", percent), func(in interval) (float64, bool) {
			if len(in.latencies) == 0 {
				return 0, false
			}
			return math.Log10(max(float64(in.percentile(percent))/float64(bottom), 1)) / decades, true
		})
	}
}

// plot is a chart lane in which curves are drawn.
type plot struct {
	*chart
	intervals []interval
	top       int
}

// newPlot adds a plot to c. scale holds the evenly spaced y-axis labels, from bottom to top.
func newPlot(c *chart, intervals []interval, scale ...string) plot {
	p := plot{c, intervals, c.lane("", plotHeight+laneHeight) + laneHeight/2}
	for i, text := range scale {
		y := p.y(float64(i) / float64(len(scale)-1))
		c.Paths = append(c.Paths, path{"curve grid", fmt.Sprintf("M%d %dH%d", gutter, y, rightEdge)})
		c.Labels = append(c.Labels, label{gutter - 8, y, "name", text})
	}
	return p
}

func (p plot) y(share float64) int { return p.top + int((1-min(share, 1))*plotHeight) }

// curve draws a step curve. share returns an interval's value as a fraction of the plot's height, or false for a gap.
func (p plot) curve(class string, share func(interval) (float64, bool)) {
	x := func(i int) int { return gutter + i*(rightEdge-gutter)/len(p.intervals) }
	var data []byte
	command := 'M'
	for i, in := range p.intervals {
		if s, ok := share(in); ok {
			data, command = fmt.Appendf(data, "%c%d %dH%d", command, x(i), p.y(s), x(i+1)), 'L'
		} else {
			command = 'M'
		}
	}
	p.Paths = append(p.Paths, path{"curve " + class, string(data)})
}
