package main

import (
	"fmt"
	"html"
	"strings"
)

// The measures of the picture, in pixels.
const (
	margin     = 16
	lineHeight = 22
	labelWidth = 195
	barWidth   = 190 // of the fastest in a panel
	panelWidth = labelWidth + barWidth + 85
)

// picture returns the median rates as SVG: a line of panels for each work, and a column for
// each number of nodes. Its own background keeps it legible on a dark page.
func (c *comparison) picture() string {
	var b strings.Builder
	text := func(x, y int, weight, s string) {
		fmt.Fprintf(&b, `<text x="%d" y="%d" font-weight="%s">%s</text>`+"\n", x, y, weight, html.EscapeString(s))
	}
	panelHeight := (len(c.brokers) + 2) * lineHeight
	text(margin, margin+lineHeight/2, "bold", "Messages per second; each panel has its own scale")
	top := margin + 2*lineHeight
	for i, p := range c.panels {
		x, y := margin+i/len(works)*panelWidth, top+i%len(works)*panelHeight
		text(x, y, "bold", p.title)
		var fastest float64
		for _, r := range p.rows {
			fastest = max(fastest, r.rate())
		}
		for _, r := range p.rows {
			y += lineHeight
			length := max(int(barWidth*r.rate()/fastest), 1)
			text(x, y, "normal", r.name)
			fmt.Fprintf(&b, `<rect x="%d" y="%d" width="%d" height="15" fill="%s"/>`+"\n", x+labelWidth, y-12, length, r.color())
			text(x+labelWidth+length+6, y, "normal", fmt.Sprintf("%.0f%s", r.rate(), r.mark()))
		}
	}
	bottom := top + len(works)*panelHeight
	text(margin, bottom, "normal", c.caption())
	text(margin, bottom+lineHeight, "normal", unsaturated)
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" role="img" font-family="sans-serif" font-size="13" fill="#1f2328">
<title>Messages per second of Holdfast and its peers</title>
<rect width="100%%" height="100%%" fill="#fff"/>
%s</svg>
`, 2*(margin+panelWidth), bottom+lineHeight+margin, &b)
}

func (r *row) color() string {
	switch {
	case r.id == holdfast.id:
		return "#0969da"
	case r.emulator:
		return "#b6bec7"
	}
	return "#59636e"
}
