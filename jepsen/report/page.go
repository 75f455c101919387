package report

import (
	"bufio"
	"embed"
	"fmt"
	"html/template"
	"io"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

const (
	maxLives = 4   // findings that are drawn
	maxRows  = 100 // of the lists of violations and faults
)

//go:embed page.html page.css
var templates embed.FS

// page is what page.html is filled with.
type page struct {
	Report                              *Report
	Sections                            []section
	Example                             *life // of a run without violations
	Timeline, Clients, Rates, Latencies *chart

	Reasons    []string
	Facts      []fact
	Violations []checker.Violation
	Faults     []*history.Operation
	FaultCount int
}

// section is a finding with its evidence.
type section struct {
	Finding *finding
	Facts   []fact
	Life    *life // nil beyond maxLives
}

// WriteHTML writes the page. It begins with the promise that was broken first, the node and
// the time. A server that tells no status has no samples.
func (r *Report) WriteHTML(w io.Writer, operations []history.Operation, samples []history.Sample) error {
	t := template.Must(template.New("page.html").Funcs(template.FuncMap{
		"text": Printable, "number": Number, "seconds": seconds, "fault": describeFault, "demand": Counter.demand,
	}).ParseFS(templates, "*"))
	buffered := bufio.NewWriter(w)
	err := t.Execute(buffered, newPage(r, newRecord(operations, samples)))
	if err == nil {
		err = buffered.Flush()
	}
	if err != nil {
		return fmt.Errorf("write report as HTML: %w", err)
	}
	return nil
}

func newPage(r *Report, h *record) *page {
	p := &page{
		Report: r, Reasons: first(r.Reasons, maxReasons), Facts: r.facts(),
		Violations: first(r.byTime(), maxRows), Faults: first(h.faults, maxRows), FaultCount: len(h.faults),
	}
	findings := r.findings()
	for i, f := range findings {
		s := section{Finding: f, Facts: f.facts(h)}
		if i < maxLives {
			s.Life = h.lifeOf(f.Violation)
			s.Life.Chart.mark(f)
		}
		p.Sections = append(p.Sections, s)
	}
	if len(findings) == 0 {
		p.Example = h.example()
	}
	wholeRun := func(title string) *chart {
		c := newChart(title, 0, h.end)
		if len(findings) > 0 {
			c.mark(findings[0])
		}
		return c
	}
	p.Timeline, p.Clients = wholeRun("Faults and nodes"), wholeRun("Requests by client")
	h.drawCluster(p.Timeline)
	h.drawClients(p.Clients)
	p.Rates, p.Latencies = wholeRun("Operations per second"), wholeRun("Latency")
	intervals := h.intervals()
	drawRates(p.Rates, intervals)
	drawLatencies(p.Latencies, intervals)
	return p
}
