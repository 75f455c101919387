package metricstore

import (
	"iter"
	"math"
	"slices"
	"time"

	"holdfast.internal/pure/clustertime"
)

const (
	chartMinutes = 180
	// shortestSpan is the shortest interval over which a rate is computed, unless the interval is a whole minute.
	shortestSpan = 10 * time.Second
)

// Chart reads selected columns of a schema, one row per sample. Unlike [Store.Read], it returns counters as rates
// between samples, so it also covers the minutes around a late or skipped sample.
type Chart struct {
	store   *Store
	table   *table
	columns []int // column indexes; -1 where Store.Chart was given an empty name
}

// ChartRow is one sample: gauge values at time At, and counters as rates per second. NaN means unknown.
type ChartRow struct {
	At     clustertime.Time
	Values []float64
}

// ChartRows is the chart history of one series.
type ChartRows struct {
	Rows    []ChartRow // oldest first
	Partial bool       // earlier rows were not kept for lack of space
}

// Chart selects gauges and cumulative counters by their Chart names. An empty name stands for a column of zeros.
// It panics if the store lacks the schema or a column.
func (s *Store) Chart(schema *Schema, names ...string) Chart {
	c := Chart{store: s, table: s.table(schema.Name)}
	for _, name := range names {
		i := slices.IndexFunc(c.table.Columns, func(c Column) bool { return c.Chart == name && name != "" })
		if i < 0 && name != "" {
			panic("metricstore: schema " + schema.Name + " has no chart " + name)
		}
		c.columns = append(c.columns, i)
	}
	return c
}

// Past returns the samples of a series from the given time on.
func (c Chart) Past(from clustertime.Time, account string, dimensions ...string) ChartRows {
	return c.past(from, c.table, seriesKey(account, dimensions))
}

// PastTotal is Past for the total of an account, or of all accounts if it is "". The schema must have Totals.
func (c Chart) PastTotal(from clustertime.Time, account string) ChartRows {
	return c.past(from, c.table.totals, seriesKey(account, nil))
}

func (c Chart) past(from clustertime.Time, t *table, key string) (past ChartRows) {
	c.store.mu.RLock()
	defer c.store.mu.RUnlock()
	s := t.find(key)
	if s == nil {
		s = &series{lostThrough: t.forgottenThrough}
	}
	for m := t.last - chartMinutes + 1; m <= t.last; m++ {
		info := t.minutes.get(int64(m))
		switch {
		case !info.sampled || info.at < from:
		case m <= s.lostThrough:
			past.Partial = true
		default:
			var values row
			for i := range t.Columns {
				values[i] = s.valueIn(i, m)
			}
			past.Rows = append(past.Rows, c.row(info, &values, s.lostIn(m, t.last)))
		}
	}
	return past
}

// Present returns the row that sampling r at the given time would produce, without storing it.
func (c Chart) Present(at clustertime.Time, r Reading) ChartRow {
	c.store.mu.RLock()
	defer c.store.mu.RUnlock()
	values, lost := c.increments(r)
	return c.row(minuteInfo{at: at, span: c.table.baselines.span(at)}, &values, lost)
}

// PresentTotals is Present for totals. The returned function gives an account's row, or the overall row for "".
func (c Chart) PresentTotals(at clustertime.Time, readings iter.Seq[Reading]) func(account string) ChartRow {
	c.store.mu.RLock()
	defer c.store.mu.RUnlock()
	sums, info := totals{}, minuteInfo{at: at, span: c.table.baselines.span(at)}
	for r := range readings {
		values, _ := c.increments(r)
		sums.add(c.table.Schema, r.Account, &values, 0)
	}
	return func(account string) ChartRow {
		if sum := sums[account]; sum != nil {
			return c.row(info, &sum.values, false)
		}
		return c.row(info, &row{}, false)
	}
}

func (c Chart) increments(r Reading) (values row, lost bool) {
	n := copy(values[:], r.Values)
	lost = c.table.increments(c.table.find(seriesKey(r.Account, r.Dimensions)), r.Incarnation, values[:n])
	return values, lost
}

func (c Chart) row(info minuteInfo, values *row, lost bool) ChartRow {
	r := ChartRow{At: info.at, Values: make([]float64, len(c.columns))}
	for i, column := range c.columns {
		switch {
		case column < 0:
		case c.table.Columns[column].Kind == Gauge:
			r.Values[i] = float64(values[column])
		case lost || info.span == 0 || info.span < shortestSpan && !has(info.known, column):
			r.Values[i] = math.NaN()
		default:
			r.Values[i] = float64(values[column]) / info.span.Seconds()
		}
	}
	return r
}
