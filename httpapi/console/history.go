package console

import (
	"slices"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console/chart"
	"holdfast.internal/httpapi/history"
)

// charts is the data for the template "history", which selects and labels the metrics.
type charts struct {
	admin.History
	Axis chart.Axis
}

// plot is one chart.
type plot struct {
	*charts
	Title       string
	Top, Middle string // labels at the top and the middle of the y-axis
	Lines       []plotLine
	format      func(float64) string
}

type plotLine struct {
	Label, Path string
	values      []*float64
}

type plotRow struct {
	AtMS  int64
	Cells []string
}

// history loads the recent metrics of the queue or topic at path, or of all queues if path is empty.
func (v *request) history(path string) (*charts, error) {
	var c charts
	if err := v.get(path+"/history", &c.History); err != nil {
		return nil, err
	}
	times := append(slices.Clone(c.TimesMS), v.session.NowMS)
	c.Axis = chart.NewAxis(slices.Min(times), slices.Max(times))
	c.Marks = slices.DeleteFunc(c.Marks, func(m admin.Mark) bool { return m.AtMS < c.Axis.From })
	return &c, nil
}

// latest formats the most recent value of an integer metric.
func (c *charts) latest(metric string) string {
	values := c.Metrics[metric]
	if len(values) == 0 || values[len(values)-1] == nil {
		return noFigure
	}
	return number(int64(*values[len(values)-1]))
}

// Counts returns a chart of metrics that are counts. metrics alternates metric names and labels.
func (c *charts) Counts(title string, metrics ...string) plot {
	return c.plot(title, metrics, rate, 1)
}

// Rates is like Counts for per-second rates.
func (c *charts) Rates(title string, metrics ...string) plot {
	return c.plot(title, metrics, rate, 0.1)
}

// Ages is like Counts for durations in seconds.
func (c *charts) Ages(title string, metrics ...string) plot {
	const minute, hour, day = 60, 60 * 60, 24 * 60 * 60
	return c.plot(title, metrics, func(seconds float64) string { return age(int64(seconds) * 1000) }, 1, minute, hour, day)
}

// plot builds a chart whose y-axis uses the largest of units that the highest value exceeds.
func (c *charts) plot(title string, metrics []string, format func(float64) string, units ...float64) plot {
	p, highest := plot{charts: c, Title: title, format: format}, 0.0
	for pair := range slices.Chunk(metrics, 2) {
		line := plotLine{Label: pair[1], values: c.Metrics[pair[0]]}
		for _, value := range line.values {
			if value != nil {
				highest = max(highest, *value)
			}
		}
		p.Lines = append(p.Lines, line)
	}
	for len(units) > 1 && highest > units[1] {
		units = units[1:]
	}
	top := chart.Top(highest, units[0])
	p.Top, p.Middle = format(top), format(top/2)
	for i, line := range p.Lines {
		p.Lines[i].Path = c.Axis.Path(c.TimesMS, line.values, top, history.Every*3/2)
	}
	return p
}

// All collects its arguments into a slice, which a template cannot do by itself.
func (*charts) All(plots ...plot) []plot { return plots }

// Rows returns the values of plots as table rows, newest first.
func (c *charts) Rows(plots []plot) (rows []plotRow) {
	for i, ms := range slices.Backward(c.TimesMS) {
		row := plotRow{AtMS: ms}
		for _, p := range plots {
			for _, line := range p.Lines {
				cell := "–"
				if value := line.values[i]; value != nil {
					cell = p.format(*value)
				}
				row.Cells = append(row.Cells, cell)
			}
		}
		rows = append(rows, row)
	}
	return rows
}
