package metricquery

import (
	"math"
	"slices"
	"strings"

	"holdfast.internal/internal/cluster/metricstore"
)

// selection is a Metrics Insights query. It aggregates the samples of all matching metrics:
//
//	SELECT F(metric) FROM namespace | SCHEMA(namespace, dimension...) [WHERE dimension = 'value' [AND ...]]
type selection struct {
	selector selector
	metric   metricstore.Metric // the namespace and metric name, with the dimensions from the WHERE clause
	stat     string
}

var selectFunctions = map[string]string{"AVG": average, "COUNT": sampleCount, "MAX": maximum, "MIN": minimum, "SUM": sum}

func (p *parser) parseSelect() node {
	p.lookup = "SELECT"
	p.next()
	function := p.next()
	s := selection{stat: selectFunctions[strings.ToUpper(function)]}
	if s.stat == "" {
		p.fail(unsupported("the function " + function + " in SELECT"))
	}
	p.expect("(")
	s.metric.Name = p.name()
	p.expect(")")
	if !p.keyword("FROM") {
		p.unexpected("'FROM'")
	}
	if p.keyword("SCHEMA") {
		p.expect("(")
		s.selector = parseSchema(&p.tokens)
		p.expect(")")
	} else {
		s.selector.require(namespaceField, "", p.name())
	}
	s.metric.Namespace = s.selector.terms[0].values[0]
	s.selector.require(nameField, "", s.metric.Name)
	for more := p.keyword("WHERE"); more; more = p.keyword("AND") {
		name := p.name()
		if operator := p.peek(); operator != "=" && operator != "" {
			p.fail(unsupported(operator + " in the WHERE clause of SELECT"))
		}
		p.expect("=")
		value := p.quoted('\'')
		s.selector.require(dimensionField, name, value)
		s.metric.Dimensions = append(s.metric.Dimensions, metricstore.Dimension{Name: name, Value: value})
	}
	for _, clause := range []string{"GROUP BY", "ORDER BY", "LIMIT", "OR"} {
		if first, _, _ := strings.Cut(clause, " "); p.keyword(first) {
			p.fail(unsupported(clause + " in SELECT"))
		}
	}
	return s
}

// keyword consumes the next token if it equals word, ignoring case, and reports whether it did.
func (p *parser) keyword(word string) bool {
	return strings.EqualFold(p.peek(), word) && p.next() != ""
}

func (s selection) eval(e *evaluation, g grid) (value, error) {
	found, err := s.selector.find(e, math.MaxInt)
	if err != nil {
		return value{}, err
	}
	result, err := e.newSeries(g)
	if err != nil {
		return value{}, err
	}
	result.metric, result.stat = s.metric, s.stat
	var notes Notes
	// If no metric matched, missing periods cannot be distinguished from unknown periods, so assume unknown.
	totals := slices.Repeat([]summary{{unknown: len(found) == 0}}, g.n)
	for _, m := range found {
		all, err := e.readUnits(m, g)
		if err != nil {
			return value{}, err
		}
		for _, stored := range all {
			notes.NotRetained = notes.NotRetained || stored.Partial
			for i, p := range stored.Points {
				totals[i].merge(p.Stats)
				totals[i].unknown = totals[i].unknown || p.Count == 0 && hasGaps(p)
				notes.Incomplete = notes.Incomplete || g.isIncomplete(i, p)
			}
		}
	}
	for i, total := range totals {
		result.points[i] = total.point(s.stat)
	}
	return value{seriesKind, []series{result}, notes}, nil
}
