package main

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"time"

	"holdfast.internal/jepsen/bench/turn"
)

// sample is the result of one turn (timed run) of one broker.
type sample struct {
	turn.Result
	round int
	sync  time.Duration // p50 of fdatasync just before the turn

	// CPU time of the measured broker's nodes, and of the idle brokers that were waiting for their turn.
	brokerCPU, idleCPU time.Duration
}

// cost and clientCost return the CPU microseconds per message of the broker and of the load generator.
func (s sample) cost() float64       { return turn.Microseconds(s.brokerCPU) / float64(s.Messages) }
func (s sample) clientCost() float64 { return turn.Microseconds(s.Own) / float64(s.Messages) }

// syncTime returns the median fdatasync latency in microseconds.
func (s sample) syncTime() float64 { return turn.Microseconds(s.sync) }

// idleLoad returns the CPU usage of the idle brokers, in cores.
func (s sample) idleLoad() float64 { return s.idleCPU.Seconds() / s.Elapsed.Seconds() }

// p50 and p99 return latency percentiles in milliseconds.
func (s sample) p50() float64 { return 1000 * s.P50.Seconds() }
func (s sample) p99() float64 { return 1000 * s.P99.Seconds() }

// row holds the samples of one broker in a panel. It has at least one sample.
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

func (r *row) median(value func(sample) float64) float64 {
	return turn.InterpolatedMedian(r.each(value))
}

func (r *row) rate() float64 { return r.median(sample.Rate) }

func (r *row) highestRate() float64 { return slices.Max(r.each(sample.Rate)) }

func (r *row) busy() float64 { return r.median(func(s sample) float64 { return s.Busy }) }

// sustained is the fraction of the offered rate that a broker must deliver for its latency to be meaningful.
const sustained = 0.95

// footnotes explain the † and ‡ marks in the table and chart.
var footnotes = []string{
	fmt.Sprintf("† The cores were less than %.0f %% busy: the limit was the disk, a single thread or the requests in flight.", 100*turn.Saturated),
	"‡ The broker did not sustain the offered rate, so its latency grows with the length of the run.",
}

// panel holds the results of all brokers for one workload and one cluster size.
type panel struct {
	work  work
	nodes int
	rows  []*row
}

func sizeName(nodes int) string { return map[int]string{1: "one node", 3: "three nodes"}[nodes] }

func (p *panel) title() string { return p.work.title + ", " + sizeName(p.nodes) }

func (p *panel) isLatency() bool { return p.work.offered > 0 }

func (p *panel) overloaded(r *row) bool { return r.rate() < sustained*p.work.offered }

func (p *panel) mark(r *row) string {
	switch {
	case !p.isLatency() && r.busy() < turn.Saturated:
		return " †"
	case p.overloaded(r):
		return " ‡"
	}
	return ""
}

// ratio returns Holdfast's value divided by a peer's, over the rounds that both completed.
func (p *panel) ratio(peer *row, value func(sample) float64) string {
	return p.ratioOf(p.row(holdfast.id), peer, value)
}

func (p *panel) ratioOf(ours, peer *row, value func(sample) float64) string {
	if ours == nil || ours == peer || p.overloaded(peer) {
		return ""
	}
	var a, b []float64
	for _, s := range ours.samples {
		if i := slices.IndexFunc(peer.samples, func(other sample) bool { return other.round == s.round }); i >= 0 {
			a, b = append(a, value(s)), append(b, value(peer.samples[i]))
		}
	}
	return turn.PairedRatio(a, b).String()
}

// latencyWork returns the latency workload. It offers half the peak rate of RabbitMQ, or else of the slowest broker.
func (p *panel) latencyWork() work {
	reference := p.row(rabbitID)
	if reference == nil {
		reference = slices.MinFunc(p.rows, func(a, b *row) int { return cmp.Compare(a.highestRate(), b.highestRate()) })
	}
	w := latencyWork
	w.offered, w.reference = reference.highestRate()/2, reference.name
	return w
}

// row returns the row of the given broker, or nil if the broker has no samples.
func (p *panel) row(id string) *row {
	for _, r := range p.rows {
		if r.id == id {
			return r
		}
	}
	return nil
}

// check compares the send rate measured by a broker's own load tool with the rate measured by this command.
type check struct {
	broker, tool string
	rate, ours   float64
}

// panel returns the panel for a cluster size and workload, or nil if there are no samples for it.
func (c *comparison) panel(nodes int, w work) *panel {
	for _, p := range c.panels {
		if p.nodes == nodes && p.work == w {
			return p
		}
	}
	return nil
}

func (c *comparison) add(nodes int, w work, b broker, s sample) *panel {
	p := c.panel(nodes, w)
	if p == nil {
		p = &panel{work: w, nodes: nodes}
		c.panels = append(c.panels, p)
	}
	if r := p.row(b.id); r != nil {
		r.samples = append(r.samples, s)
	} else {
		p.rows = append(p.rows, &row{b, []sample{s}})
	}
	return p
}

// median returns the median of a value over all turns.
func (c *comparison) median(value func(sample) float64) float64 {
	var values []float64
	for _, p := range c.panels {
		for _, r := range p.rows {
			values = append(values, r.each(value)...)
		}
	}
	return turn.InterpolatedMedian(values)
}

// caption returns a description of the measurement conditions.
func (c *comparison) caption() string {
	return fmt.Sprintf("%d bytes, %d cores for nodes and load, fdatasync %.0f µs, %s SQS client. Medians of %g s runs.",
		bodySize, runtime.NumCPU(), c.median(sample.syncTime), c.client, c.duration.Seconds())
}
