package metricquery

import (
	"slices"

	"holdfast.internal/internal/cluster/metricstore"
)

// selector describes which metrics a SEARCH or a SELECT matches.
type selector struct {
	terms     []term // a metric must match every term
	hasSchema bool
	schema    []string // sorted dimension names that a metric must have exactly, if hasSchema is set
}

// term matches a metric whose field has one of the values.
type term struct {
	field     field
	dimension string   // dimension name; used only with dimensionField
	values    []string // sorted and distinct
}

type field uint8

const (
	anyField field = iota // the namespace, the name, or a dimension's name or value
	namespaceField
	nameField
	dimensionField
)

// parseSchema parses a namespace, followed by the names of dimensions.
func parseSchema(t *tokens) selector {
	s := selector{hasSchema: true}
	s.require(namespaceField, "", t.name())
	for t.accept(",") {
		s.schema = append(s.schema, t.name())
	}
	slices.Sort(s.schema)
	return s
}

func (s *selector) require(f field, dimension, value string) {
	s.terms = append(s.terms, term{f, dimension, []string{value}})
}

// matches reports whether the selector matches m, whose dimensions must be sorted.
func (s *selector) matches(m metricstore.Metric) bool {
	if s.hasSchema && !slices.EqualFunc(m.Dimensions, s.schema, func(d metricstore.Dimension, name string) bool { return d.Name == name }) {
		return false
	}
	return !slices.ContainsFunc(s.terms, func(t term) bool { return !t.matches(m) })
}

func (t term) matches(m metricstore.Metric) bool {
	has := func(s string) bool {
		_, found := slices.BinarySearch(t.values, s)
		return found
	}
	switch t.field {
	case namespaceField:
		return has(m.Namespace)
	case nameField:
		return has(m.Name)
	case dimensionField:
		return slices.ContainsFunc(m.Dimensions, func(d metricstore.Dimension) bool { return d.Name == t.dimension && has(d.Value) })
	}
	return has(m.Namespace) || has(m.Name) ||
		slices.ContainsFunc(m.Dimensions, func(d metricstore.Dimension) bool { return has(d.Name) || has(d.Value) })
}

// filters returns disjoint store filters that together cover the matching metrics. It makes one filter per requested
// dimension value, so that a search for two queues does not list every queue.
func (s *selector) filters(account string) []metricstore.Filter {
	base := metricstore.Filter{Account: account}
	for _, t := range s.terms {
		switch {
		case t.field == namespaceField && len(t.values) == 1:
			base.Namespace = t.values[0]
		case t.field == nameField && len(t.values) == 1:
			base.Name = t.values[0]
		}
	}
	i := slices.IndexFunc(s.terms, func(t term) bool { return t.field == dimensionField })
	if i < 0 {
		return []metricstore.Filter{base}
	}
	var filters []metricstore.Filter
	for _, value := range s.terms[i].values {
		if value != "" { // no dimension has an empty value, and a filter would treat it as a wildcard
			base.Dimensions = []metricstore.Dimension{{Name: s.terms[i].dimension, Value: value}}
			filters = append(filters, base)
		}
	}
	return filters
}

// find returns up to limit matching metrics. Each metric examined costs one step, or several if the selector has many
// terms.
func (s *selector) find(e *evaluation, limit int) ([]metricstore.Metric, error) {
	const (
		pageSize     = MaxSearchResults + 1
		listSteps    = 25 // cost of one List call, which may scan the custom metrics
		termsPerStep = 16
		metricSize   = 128 // in bytes, excluding the strings, which the store owns
	)
	var found []metricstore.Metric
	for _, filter := range s.filters(e.account) {
		for cursor, more := "", true; more; more = cursor != "" {
			var page []metricstore.Metric
			page, cursor = e.store.List(filter, cursor, pageSize)
			if err := e.step(listSteps + len(page)*(1+len(s.terms)/termsPerStep)); err != nil {
				return nil, err
			}
			page = slices.DeleteFunc(page, func(m metricstore.Metric) bool { return !s.matches(m) })
			if err := e.allocate(len(page) * metricSize); err != nil {
				return nil, err
			}
			if found = append(found, page...); len(found) >= limit {
				return found[:limit], nil
			}
		}
	}
	return found, nil
}
