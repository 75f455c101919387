package metricquery

import (
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/internal/cluster/metricstore"
)

// search is a call of SEARCH. Its query is an optional schema, followed by exact matches that must
// all hold:
//
//	{"AWS/SQS", QueueName} MetricName="M" "QueueName"=("a" OR "b") "any name or value"
type search struct {
	selector selector
	stat     string
}

func (p *parser) parseSearch() node {
	p.lookup = "SEARCH"
	query := tokens{rest: searchToken.FindAllString(p.raw('\''), -1)}
	s := search{selector: parseSearchQuery(&query)}
	p.fail(query.err)
	p.expect(",")
	s.stat = p.quoted('\'')
	p.fail(checkStatistic(s.stat))
	if p.accept(",") {
		period, err := strconv.ParseInt(p.peek(), 10, 32)
		if err != nil {
			p.unexpected("a period in seconds")
		}
		p.next()
		p.fail(checkPeriod(int(period)))
		if p.period != 0 && p.period != int(period) {
			p.fail(unsupported("SEARCH calls with different periods in one expression"))
		}
		p.period = int(period)
	}
	p.expect(")")
	return s
}

func parseSearchQuery(t *tokens) selector {
	var s selector
	if t.accept("{") {
		s = parseSchema(t)
		t.expect("}")
		t.accept(",")
	} else {
		s.terms = []term{parseSearchTerm(t)}
	}
	for t.peek() != "" {
		t.accept("AND")
		s.terms = append(s.terms, parseSearchTerm(t))
	}
	return s
}

func parseSearchTerm(t *tokens) term {
	var result term
	if len(t.rest) > 1 && t.rest[1] == "=" {
		switch key := t.name(); {
		case key == "Namespace":
			result.field = namespaceField
		case key == "MetricName":
			result.field = nameField
		case strings.HasPrefix(key, ":"):
			t.fail(unsupported("the designator " + key + " in SEARCH"))
		default:
			result.field, result.dimension = dimensionField, key
		}
		t.next()
	}
	group := t.accept("(")
	result.values = []string{parseSearchValue(t)}
	if group {
		for t.accept("OR") {
			result.values = append(result.values, parseSearchValue(t))
		}
		t.expect(")")
	}
	slices.Sort(result.values)
	result.values = slices.Compact(result.values)
	return result
}

func parseSearchValue(t *tokens) string {
	switch token := t.peek(); {
	case token == "NOT":
		t.fail(unsupported("NOT in SEARCH"))
	case token == "OR", len(t.rest) > 1 && t.rest[1] == "=":
		t.fail(unsupported(`OR in SEARCH, except between values: Name=("a" OR "b")`))
	case isWord(token):
		t.fail(unsupported("partial matches in SEARCH: put " + token + " in double quotes"))
	}
	return t.quoted('"')
}

func (s search) eval(e *evaluation, g grid) (value, error) {
	found, err := s.selector.find(e, MaxSearchResults+1)
	if err != nil {
		return value{}, err
	}
	result := value{kind: arrayKind}
	if len(found) > MaxSearchResults {
		found, result.notes.Truncated = found[:MaxSearchResults], true
	}
	label := searchLabeler(found)
	for _, m := range found {
		one, notes, err := e.read(m, s.stat, "", g)
		if err != nil {
			return value{}, err
		}
		one.label = label(m)
		if err := e.allocate(len(one.label)); err != nil {
			return value{}, err
		}
		result.series = append(result.series, one)
		result.notes.add(notes)
	}
	return result, nil
}

// searchLabeler returns a function that labels a metric with its dimension values, adding its namespace and name when
// they are needed to distinguish the found metrics.
func searchLabeler(found []metricstore.Metric) func(metricstore.Metric) string {
	var namespaces, names bool
	for _, m := range found {
		namespaces = namespaces || m.Namespace != found[0].Namespace
		names = names || m.Name != found[0].Name
	}
	return func(m metricstore.Metric) string {
		var parts []string
		if namespaces {
			parts = append(parts, m.Namespace)
		}
		for _, d := range m.Dimensions {
			parts = append(parts, d.Value)
		}
		if names || len(m.Dimensions) == 0 {
			parts = append(parts, m.Name)
		}
		return strings.Join(parts, " ")
	}
}
