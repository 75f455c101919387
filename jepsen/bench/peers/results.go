package main

import (
	"fmt"
	"runtime"
	"slices"
	"time"

	"holdfast.internal/jepsen/bench/turn"
)

// sample is one turn.
type sample struct {
	turn.Result
	sync time.Duration // p50 of fdatasync just before it
}

// cost is the microseconds of a processor that all nodes spent on a message.
func (s sample) cost() (sum float64) {
	for i := range s.CPU {
		sum += s.Cost(i)
	}
	return sum
}

// row is the turns of one broker in a panel, at least one.
type row struct {
	broker
	samples []sample
}

func (r *row) each(value func(sample) float64) []float64 {
	var values []float64
	for _, s := range r.samples {
		values = append(values, value(s))
	}
	return values
}

func (r *row) median(value func(sample) float64) float64 { return turn.Median(r.each(value)) }

func (r *row) rate() float64 { return r.median(sample.Rate) }

func (r *row) busy() float64 { return r.median(func(s sample) float64 { return s.Busy }) }

// unsaturated explains the mark.
var unsaturated = fmt.Sprintf("† The cores were less than %.0f %% busy: the broker is limited by the disk or by a single thread.", 100*turn.Saturated)

func (r *row) mark() string {
	if r.busy() < turn.Saturated {
		return " †"
	}
	return ""
}

// panel is one work on one number of nodes.
type panel struct {
	title string
	rows  []*row
}

func sizeName(nodes int) string { return map[int]string{1: "one node", 3: "three nodes"}[nodes] }

func panelTitle(nodes int, w work) string { return w.title + ", " + sizeName(nodes) }

// row returns nil for a broker without a turn.
func (p *panel) row(id string) *row {
	for _, r := range p.rows {
		if r.id == id {
			return r
		}
	}
	return nil
}

// check is the rate of sends by a broker's own tool, beside that by this program.
type check struct {
	broker, tool string
	rate, ours   float64
}

func (c *comparison) add(title string, b broker, s sample) {
	i := slices.IndexFunc(c.panels, func(p *panel) bool { return p.title == title })
	if i < 0 {
		i, c.panels = len(c.panels), append(c.panels, &panel{title: title})
	}
	p := c.panels[i]
	if r := p.row(b.id); r != nil {
		r.samples = append(r.samples, s)
	} else {
		p.rows = append(p.rows, &row{b, []sample{s}})
	}
}

// caption says under which conditions all was measured.
func (c *comparison) caption() string {
	var syncs []time.Duration
	for _, p := range c.panels {
		for _, r := range p.rows {
			for _, s := range r.samples {
				syncs = append(syncs, s.sync)
			}
		}
	}
	return fmt.Sprintf("%d publishers, %d bytes, %d cores for nodes and load, fdatasync %d µs, %s SQS client. Medians of %g s runs.",
		publishers, bodySize, runtime.NumCPU(), turn.Median(syncs).Microseconds(), c.client, c.duration.Seconds())
}
