// Package metricdata has the plain types that name a metric and describe a query for its data. They
// mirror the shapes of the CloudWatch API, and a pure state machine may store them.
package metricdata

import (
	"cmp"
	"slices"

	"holdfast.internal/pure/clustertime"
)

// Dimension is a name-value pair that is part of the identity of a metric.
type Dimension struct{ Name, Value string }

// Metric identifies a metric within an account. The order of its dimensions is not significant.
type Metric struct {
	Namespace  string
	Name       string
	Dimensions []Dimension
}

// Sorted returns m with a copy of its dimensions, sorted by name.
func (m Metric) Sorted() Metric {
	m.Dimensions = slices.SortedFunc(slices.Values(m.Dimensions), func(a, b Dimension) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Value, b.Value))
	})
	return m
}

// Equal reports whether m and other identify the same metric.
func (m Metric) Equal(other Metric) bool {
	return m.Namespace == other.Namespace && m.Name == other.Name && slices.Equal(m.Sorted().Dimensions, other.Sorted().Dimensions)
}

// MetricStat selects one statistic of a metric.
type MetricStat struct {
	Metric Metric
	Period int    // in seconds
	Stat   string // SampleCount, Sum, Average, Minimum or Maximum
	Unit   string // empty for any unit
}

// Query is a MetricDataQuery. It has either a MetricStat or an Expression.
type Query struct {
	ID         string
	MetricStat *MetricStat
	Expression string
	Label      string
	ReturnData bool
	Period     int    // in seconds; 0 if not set
	AccountID  string // empty, or the caller's own account
}

// Batch is metric data of one account. If a service emits one (fsm.Entry.Emit), every node adds it
// to its metric history.
type Batch struct {
	Account string
	Data    []Datum
}

// Datum summarizes values of a metric at one time.
type Datum struct {
	Metric               Metric // with sorted dimensions
	Unit                 string
	At                   clustertime.Time // 0 for the time of the log entry
	Count, Sum, Min, Max float64
}
