package main

import (
	"fmt"
	"html"
	"slices"
	"strings"
)

// Dimensions of the chart, in pixels.
const (
	margin     = 16
	lineHeight = 22
	labelWidth = 195
	barWidth   = 190 // width of the longest bar in a panel
	panelWidth = labelWidth + barWidth + 85
)

// picture returns an SVG chart of the medians, with a row of panels per workload and a column per cluster size. The
// chart has a white background, so that it is legible on a dark page.
func (c *comparison) picture() string {
	var b strings.Builder
	writeText(&b, margin, margin+lineHeight/2, "bold", "Messages per second, except for latency; each panel has its own scale")
	y := margin + 2*lineHeight
	for _, w := range append(slices.Clone(works), latencyWork) {
		var height int
		for _, p := range c.panels {
			if p.work.name == w.name {
				p.draw(&b, margin+slices.Index(c.sizes, p.nodes)*panelWidth, y)
				height = max(height, (len(p.rows)+2)*lineHeight)
			}
		}
		y += height
	}
	for _, line := range append([]string{c.caption()}, footnotes...) {
		writeText(&b, margin, y, "normal", line)
		y += lineHeight
	}
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" role="img" font-family="sans-serif" font-size="13" fill="#1f2328">
<title>Throughput and latency of Holdfast and its peers</title>
<rect width="100%%" height="100%%" fill="#fff"/>
%s</svg>
`, 2*(margin+panelWidth), y, &b)
}

func writeText(b *strings.Builder, x, y int, weight, s string) {
	fmt.Fprintf(b, `<text x="%d" y="%d" font-weight="%s">%s</text>`+"\n", x, y, weight, html.EscapeString(s))
}

func (p *panel) draw(b *strings.Builder, x, y int) {
	title, value, format := p.title(), sample.Rate, "%.0f%s"
	if p.isLatency() {
		title = fmt.Sprintf("p99 latency at %.0f/s, %s (lower is better)", p.work.offered, sizeName(p.nodes))
		value, format = sample.p99, "%.1f ms%s"
	}
	writeText(b, x, y, "bold", title)
	// The latency of an overloaded broker would dwarf the others, so it gets no bar.
	var highest float64
	for _, r := range p.rows {
		if !p.overloaded(r) {
			highest = max(highest, r.median(value))
		}
	}
	for _, r := range p.rows {
		y += lineHeight
		writeText(b, x, y, "normal", r.name)
		var length int
		if !p.overloaded(r) {
			length = max(int(barWidth*r.median(value)/highest), 1)
			fmt.Fprintf(b, `<rect x="%d" y="%d" width="%d" height="15" fill="%s"/>`+"\n", x+labelWidth, y-12, length, r.color())
		}
		writeText(b, x+labelWidth+length+6, y, "normal", fmt.Sprintf(format, r.median(value), p.mark(r)))
	}
}

func (r *row) color() string {
	switch {
	case r.id == holdfast.id, r.id == holdfastRaw.id:
		return "#0969da"
	case r.emulator:
		return "#b6bec7"
	}
	return "#59636e"
}
