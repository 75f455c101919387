package main

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"holdfast.internal/jepsen/bench/turn"
)

// bar is the least of a rate or the most of a cost; the zero value is none.
type bar struct{ least, most float64 }

// row has one value of each kind for each round.
type row struct {
	work               string
	bar                bar
	values, busy, sync []float64
}

// column is what was measured of one program.
type column struct {
	binary string
	rows   []*row
}

func (c *column) add(work string, b bar, value, busy, sync float64) {
	i := slices.IndexFunc(c.rows, func(r *row) bool { return r.work == work })
	if i < 0 {
		i, c.rows = len(c.rows), append(c.rows, &row{work: work, bar: b})
	}
	r := c.rows[i]
	r.values, r.busy, r.sync = append(r.values, value), append(r.busy, busy), append(r.sync, sync)
}

// verdict holds the median against the bar.
func (r *row) verdict() string {
	value, word := turn.Median(r.values), map[bool]string{true: "met", false: "missed"}
	switch {
	case r.bar == bar{}:
		return ""
	case r.bar.most > 0:
		return fmt.Sprintf("≤ %g: %s", r.bar.most, word[value <= r.bar.most])
	case turn.Median(r.busy) < turn.Saturated:
		return fmt.Sprintf("≥ %g: does not count, cores not busy", r.bar.least)
	}
	return fmt.Sprintf("≥ %g: %s", r.bar.least, word[value >= r.bar.least])
}

// table returns Markdown: medians with the lowest and the highest round. The verdict and
// fdatasync are those of the first column.
func table(columns []*column) string {
	if len(columns[0].rows) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("| workload | target | fdatasync |")
	for i, c := range columns {
		fmt.Fprintf(&b, " %s | busy |", c.binary)
		if i > 0 {
			b.WriteString(" newer ÷ older |")
		}
	}
	fmt.Fprintf(&b, "\n|%s\n", strings.Repeat("---|", 2+3*len(columns)))
	for i, first := range columns[0].rows {
		fmt.Fprintf(&b, "| %s | %s | %.0f µs |", first.work, first.verdict(), turn.Median(first.sync))
		for _, c := range columns {
			if i < len(c.rows) {
				r := c.rows[i]
				fmt.Fprintf(&b, " %s | %.0f %% |", spread(r.values), 100*turn.Median(r.busy))
				if r != first {
					fmt.Fprintf(&b, " %s |", ratio(first.values, r.values))
				}
			}
		}
		b.WriteString("\n")
	}
	return b.String()
}

// ratio compares round by round, since a machine's speed drifts between rounds by more than
// programs differ. A row of differences that are not all positive has no ratio.
func ratio(newer, older []float64) string {
	if min(slices.Min(newer), slices.Min(older)) <= 0 {
		return "–"
	}
	ratios := make([]float64, min(len(newer), len(older)))
	for i := range ratios {
		ratios[i] = newer[i] / older[i]
	}
	return spread(ratios)
}

func spread(values []float64) string {
	return fmt.Sprintf("%s (%s to %s)", number(turn.Median(values)), number(slices.Min(values)), number(slices.Max(values)))
}

func number(v float64) string {
	if math.Abs(v) >= 100 {
		return fmt.Sprintf("%.0f", v)
	}
	return fmt.Sprintf("%.3g", v)
}
