package main

import (
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/jepsen/bench/turn"
)

// table returns the results as Markdown.
func (c *comparison) table() string {
	var b strings.Builder
	fmt.Fprintln(&b, c.caption())
	for _, p := range c.panels {
		fmt.Fprintf(&b, "\n| %s | messages/s | lowest to highest (runs) | Holdfast's ratio | p50, p99 | CPU per message | busy | fdatasync |\n", p.title)
		b.WriteString("|---|--:|--:|--:|--:|--:|--:|--:|\n")
		for _, r := range p.rows {
			rates, ratio := r.each(sample.Rate), ""
			if ours := p.row(holdfast.id); ours != nil && ours != r {
				ratio = fmt.Sprintf("%.2f ×", ours.rate()/r.rate())
			}
			fmt.Fprintf(&b, "| %s | %.0f%s | %.0f to %.0f (%d) | %s | %.1f, %.1f ms | %.0f µs | %.0f %% | %.0f µs |\n",
				r.name, r.rate(), r.mark(), slices.Min(rates), slices.Max(rates), len(rates), ratio,
				r.median(func(s sample) float64 { return 1000 * s.P50.Seconds() }),
				r.median(func(s sample) float64 { return 1000 * s.P99.Seconds() }),
				r.median(sample.cost), 100*r.busy(),
				r.median(func(s sample) float64 { return turn.Microseconds(s.sync) }))
		}
	}
	fmt.Fprintf(&b, "\n%s\n", unsaturated)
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
