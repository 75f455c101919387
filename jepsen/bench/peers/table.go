package main

import (
	"fmt"
	"slices"
	"strings"
)

// table returns the results as Markdown.
func (c *comparison) table() string {
	var b strings.Builder
	fmt.Fprintln(&b, c.caption())
	fmt.Fprintln(&b, "Ratios are geometric means over the rounds, with 95 % confidence intervals. CPU times are per message.")
	fmt.Fprintf(&b, "Brokers that were waiting for their turn used %.1f %% of a core.\n", 100*c.median(sample.idleLoad))
	fmt.Fprintf(&b, "Other processes and the kernel's threads used %.1f %% of all cores.\n", 100*c.median(func(s sample) float64 { return s.Others }))
	for _, p := range c.panels {
		if p.isLatency() {
			p.writeLatency(&b)
		} else {
			p.writeThroughput(&b)
		}
	}
	for _, note := range footnotes {
		if mark, _, _ := strings.Cut(note, " "); strings.Contains(b.String(), mark) {
			fmt.Fprintf(&b, "\n%s\n", note)
		}
	}
	if len(c.checks) > 0 {
		b.WriteString("\n| cross-check of send | its own tool | messages/s | of the rate above |\n|---|---|--:|--:|\n")
	}
	for _, k := range c.checks {
		fmt.Fprintf(&b, "| %s | %s | %.0f | %.2f |\n", k.broker, k.tool, k.rate, k.rate/k.ours)
	}
	for _, err := range c.failures {
		fmt.Fprintf(&b, "\nFailed: %q\n", err)
	}
	return b.String()
}

func (p *panel) writeThroughput(b *strings.Builder) {
	fmt.Fprintf(b, "\n| %s | messages/s | lowest to highest (runs) | Holdfast ÷ peer | broker CPU (µs) | client CPU (µs) | busy (%%) | fdatasync (µs) |\n", p.title())
	b.WriteString("|---|--:|--:|--:|--:|--:|--:|--:|\n")
	for _, r := range p.rows {
		fmt.Fprintf(b, "| %s | %.0f%s | %.0f to %.0f (%d) | %s | %.1f | %.1f | %.0f | %.0f |\n",
			r.name, r.rate(), p.mark(r), slices.Min(r.each(sample.Rate)), r.highestRate(), len(r.samples), p.ratio(r, sample.Rate),
			r.median(sample.cost), r.median(sample.clientCost), 100*r.busy(), r.median(sample.syncTime))
	}
	if raw, rabbit := p.row(holdfastRaw.id), p.row(rabbitID); raw != nil && rabbit != nil {
		fmt.Fprintf(b, "\nThe ratios above are for the default envelope. %s ÷ %s: %s.\n", raw.name, rabbit.name, p.ratioOf(raw, rabbit, sample.Rate))
	}
}

func (p *panel) writeLatency(b *strings.Builder) {
	fmt.Fprintf(b, "\nThe offered rate is %.0f messages/s, half of the highest rate of %s. Lower ratios favor Holdfast.\n", p.work.offered, p.work.reference)
	fmt.Fprintf(b, "\n| %s | messages/s | p50 (ms) | p50, Holdfast ÷ peer | p99 (ms) | p99, Holdfast ÷ peer | busy (%%) |\n", p.title())
	b.WriteString("|---|--:|--:|--:|--:|--:|--:|\n")
	for _, r := range p.rows {
		fmt.Fprintf(b, "| %s | %.0f%s | %.1f | %s | %.1f | %s | %.0f |\n", r.name, r.rate(), p.mark(r),
			r.median(sample.p50), p.ratio(r, sample.p50), r.median(sample.p99), p.ratio(r, sample.p99), 100*r.busy())
	}
}
