package metricquery

import (
	"slices"

	"holdfast.internal/internal/cluster/metricstore"
)

// selector describes the metrics of a SEARCH or a SELECT.
type selector struct {
	terms     []term // all must match
	hasSchema bool
	schema    []string // the names of all dimensions, sorted
}

// term matches a metric whose field has one of the values.
type term struct {
	field     field
	dimension string   // the name, for dimensionField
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

// matches expects the dimensions of m to be sorted.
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

// filters returns disjoint filters that together cover the matching metrics. There is one for each
// value of a dimension, so that asking for two queues does not list all of them.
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
		if value != "" { // which no dimension has, and which a filter takes for any value
			base.Dimensions = []metricstore.Dimension{{Name: s.terms[i].dimension, Value: value}}
			filters = append(filters, base)
		}
	}
	return filters
}

// find returns the first limit metrics that match. Each metric that it examines costs a step,
// or several if there are many terms.
func (s *selector) find(e *evaluation, limit int) ([]metricstore.Metric, error) {
	const (
		pageSize     = MaxSearchResults + 1
		listSteps    = 25 // for a call of List, which may scan the custom metrics
		termsPerStep = 16
		metricSize   = 128 // bytes, without the strings, which belong to the store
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
