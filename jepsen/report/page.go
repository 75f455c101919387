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
	maxLives = 4   // maximum number of findings that get a message history chart
	maxRows  = 100 // maximum number of rows in the lists of violations and faults
)

//go:embed page.html page.css
var templates embed.FS

// page is the data for the page.html template.
type page struct {
	Report                              *Report
	Sections                            []section
	Example                             *life // sample message history, shown if the run has no violations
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
	Life    *life // nil for findings after the first maxLives
}

// WriteHTML writes the report as an HTML page, which starts with the first violated property, its node and its time.
// samples is empty if the server does not report its status.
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
