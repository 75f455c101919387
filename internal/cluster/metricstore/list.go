package metricstore

import (
	"iter"
	"slices"
	"strings"
)

// Filter selects metrics of one account. Its other fields match everything when they are empty.
type Filter struct {
	Account, Namespace, Name string
	Dimensions               []Dimension // a dimension with an empty Value matches any value
	Exact                    bool        // match only metrics that have no dimensions besides these
	ActiveSince              Minute      // match only series that still exist or have data from this minute on
}

func (f *Filter) matchesName(namespace, name string) bool {
	return (f.Namespace == "" || f.Namespace == namespace) && (f.Name == "" || f.Name == name)
}

func (f *Filter) matchesDimensions(dimensions []Dimension) bool {
	for _, want := range f.Dimensions {
		if !slices.ContainsFunc(dimensions, func(d Dimension) bool { return d.Name == want.Name && (want.Value == "" || d.Value == want.Value) }) {
			return false
		}
	}
	return !f.Exact || !slices.ContainsFunc(dimensions, func(d Dimension) bool { return !f.names(d.Name) })
}

func (f *Filter) names(dimension string) bool {
	return slices.ContainsFunc(f.Dimensions, func(d Dimension) bool { return d.Name == dimension })
}

// prefix returns the series key prefix made of the account and the parts before the first empty one.
func (f *Filter) prefix(parts ...string) string {
	if i := slices.Index(parts, ""); i >= 0 {
		parts = parts[:i]
	}
	return seriesKey(f.Account, parts)
}

// cursor is a position in List's output, encoded as a table byte, the series key and a column byte. Custom metrics come
// last.
type cursor struct {
	table  int
	key    string
	column int
}

func (c cursor) String() string {
	return string([]byte{byte(c.table)}) + c.key + string([]byte{byte(c.column)})
}

func parseCursor(text string) cursor {
	if len(text) < 2 {
		return cursor{}
	}
	return cursor{int(text[0]), text[1 : len(text)-1], int(text[len(text)-1])}
}

// List returns up to limit metrics that match f, in an order that is stable as metrics come and go. Pass "" as after to
// start, or the cursor from an earlier call to continue. The returned cursor is binary, and "" at the end.
func (s *Store) List(f Filter, after string, limit int) (metrics []Metric, next string) {
	for at, m := range s.matches(&f, parseCursor(after)) {
		if len(metrics) >= limit {
			return metrics, at.String()
		}
		metrics = append(metrics, m)
	}
	return metrics, ""
}

func (s *Store) matches(f *Filter, from cursor) iter.Seq2[cursor, Metric] {
	return func(yield func(cursor, Metric) bool) {
		for ; from.table < len(s.tables); from = (cursor{table: from.table + 1}) {
			if !s.listTable(f, from, yield) {
				return
			}
		}
		s.custom.list(f, from, yield)
	}
}

func (s *Store) listTable(f *Filter, from cursor, yield func(cursor, Metric) bool) bool {
	t := s.tables[from.table]
	columns := t.columnsWhere(func(c Column) bool { return c.Name != "" && f.matchesName(c.Namespace, c.Name) })
	values := make([]string, len(t.Dimensions))
	for _, d := range f.Dimensions {
		i := slices.Index(t.Dimensions, d.Name)
		if i < 0 {
			return true
		}
		values[i] = d.Value
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	prefix := f.prefix(values...)
	i, _ := search(t.series, max(prefix, from.key))
	for ; columns != 0 && i < len(t.series) && strings.HasPrefix(t.series[i].key, prefix); i++ {
		series := t.series[i]
		if !series.exists && series.through < max(f.ActiveSince, s.last-KeptMinutes+1) {
			continue
		}
		dimensions := t.dimensionsOf(series.key)
		if !f.matchesDimensions(dimensions) {
			continue
		}
		for index, c := range t.Columns {
			if has(columns&^series.omit, index) && (series.key != from.key || index >= from.column) &&
				!yield(cursor{from.table, series.key, index}, Metric{f.Account, c.Namespace, c.Name, slices.Clone(dimensions)}) {
				return false
			}
		}
	}
	return true
}

func (s *Schema) dimensionsOf(key string) (dimensions []Dimension) {
	for i, value := range splitKey(key)[1:] {
		if value != "" && i < len(s.Dimensions) {
			dimensions = append(dimensions, Dimension{s.Dimensions[i], value})
		}
	}
	return sortedDimensions(dimensions)
}

func (c *customMetrics) list(f *Filter, from cursor, yield func(cursor, Metric) bool) {
	prefix := f.prefix(f.Namespace, f.Name)
	var keys []string
	c.mu.Lock()
	for i, _ := c.search(customID{key: max(prefix, from.key)}); i < len(c.series) && strings.HasPrefix(c.series[i].key, prefix); i++ {
		if s := c.series[i]; s.newest >= max(f.ActiveSince, c.now-KeptMinutes) {
			keys = append(keys, s.key)
		}
	}
	c.mu.Unlock()
	for _, key := range slices.Compact(keys) { // a metric with several units is listed once
		m := customMetric(key)
		if f.matchesName(m.Namespace, m.Name) && f.matchesDimensions(m.Dimensions) && !yield(cursor{table: from.table, key: key}, m) {
			return
		}
	}
}
