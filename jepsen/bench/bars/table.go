package main

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"holdfast.internal/jepsen/bench/turn"
)

// row identifies a line of the table.
type row struct{ workload, measurement string }

// column holds the results of one binary.
type column struct {
	name, binary string
	rows         []row             // in the order of their first values
	values       map[row][]float64 // one value per round
}

func (c *column) add(workload, measurement string, value float64) {
	if c.values == nil {
		c.values = map[row][]float64{}
	}
	r := row{workload, measurement}
	if c.values[r] == nil {
		c.rows = append(c.rows, r)
	}
	c.values[r] = append(c.values[r], value)
}

// table returns a Markdown table with the values of each column, and the ratios of the first column to the others.
func table(columns []*column) string {
	first, others := columns[0], columns[1:]
	if len(first.rows) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("| workload | measurement |")
	for _, c := range columns {
		fmt.Fprintf(&b, " %s |", c.name)
	}
	for _, c := range others {
		fmt.Fprintf(&b, " %s ÷ %s |", first.name, c.name)
	}
	fmt.Fprintf(&b, "\n|---|---|%s\n", strings.Repeat("--:|", len(columns)+len(others)))
	for _, r := range first.rows {
		fmt.Fprintf(&b, "| %s | %s |", r.workload, r.measurement)
		for _, c := range columns {
			fmt.Fprintf(&b, " %s |", spread(c.values[r]))
		}
		for _, c := range others {
			fmt.Fprintf(&b, " %s |", turn.PairedRatio(first.values[r], c.values[r]))
		}
		b.WriteString("\n")
	}
	b.WriteString("\nValues are medians, with the lowest and the highest round.\n")
	if len(others) > 0 {
		b.WriteString("Ratios are geometric means of paired rounds, with 95 % confidence intervals.\n")
		b.WriteString("The control is the same binary as the build. Trust a ratio if its interval excludes 1 and the control's includes 1.\n")
	}
	for _, c := range columns {
		fmt.Fprintf(&b, "* %s: %s\n", c.name, c.binary)
	}
	return b.String()
}

func spread(values []float64) string {
	if len(values) == 0 {
		return "–"
	}
	return fmt.Sprintf("%s (%s to %s)", number(turn.InterpolatedMedian(values)), number(slices.Min(values)), number(slices.Max(values)))
}

func number(v float64) string {
	if math.Abs(v) >= 100 {
		return fmt.Sprintf("%.0f", v)
	}
	return fmt.Sprintf("%.3g", v)
}
