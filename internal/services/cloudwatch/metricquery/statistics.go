package metricquery

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/metricdata"
)

const (
	sampleCount = "SampleCount"
	average     = "Average"
	sum         = "Sum"
	minimum     = "Minimum"
	maximum     = "Maximum"
)

// Statistics are the names of the supported statistics.
var Statistics = []string{sampleCount, average, sum, minimum, maximum}

// Statistic computes the named statistic, one of [Statistics], from s, which must have at least one sample.
func Statistic(s metricstore.Stats, name string) float64 {
	switch name {
	case sampleCount:
		return s.Count
	case average:
		return s.Sum / s.Count
	case minimum:
		return s.Min
	case maximum:
		return s.Max
	}
	return s.Sum
}

func checkStatistic(name string) error {
	if slices.Contains(Statistics, name) {
		return nil
	}
	return errorf("Holdfast does not support the statistic '%s'. Use one of %s.", name, strings.Join(Statistics, ", "))
}

// IsPeriod reports whether CloudWatch accepts a period of that many seconds.
func IsPeriod(seconds int) bool {
	return seconds > 0 && seconds%60 == 0 || slices.Contains([]int{1, 5, 10, 20, 30}, seconds)
}

func checkPeriod(seconds int) error {
	if IsPeriod(seconds) {
		return nil
	}
	return errorf("The period must be 1, 5, 10, 20, 30 or a multiple of 60, not %d.", seconds)
}

// State indicates whether a period has a value.
type State uint8

// The states of a period.
const (
	Missing State = iota // known to have no data
	Present
	Unknown // this node does not know whether the period has data
)

// Point is one period of a time series.
type Point struct {
	State State
	Value float64
	// SampleCount is 0 for the result of an expression. If it is positive in an Unknown point, SampleCount and Value
	// describe only the known minutes of the period.
	SampleCount float64
}

// present returns a point with the value x, or a missing point if x is not finite. As in AWS, x/0 has no result.
func present(x float64) Point {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return Point{}
	}
	return Point{State: Present, Value: x}
}

func pointOf(s metricstore.Stats, stat string) Point {
	if s.Count == 0 {
		return Point{}
	}
	return Point{Present, Statistic(s, stat), s.Count}
}

// StoreMetric converts an account's metric to the form by which the metric store identifies it.
func StoreMetric(account string, m metricdata.Metric) metricstore.Metric {
	result := metricstore.Metric{Account: account, Namespace: m.Namespace, Name: m.Name}
	for _, d := range m.Dimensions {
		result.Dimensions = append(result.Dimensions, metricstore.Dimension(d))
	}
	return result
}

// Datapoint summarizes the samples that share a period and a unit.
type Datapoint struct {
	Start metricstore.Minute
	Unit  string
	Stats metricstore.Stats
}

// Datapoints returns the periods in which a metric has data, oldest first. An empty unit matches every unit.
func Datapoints(store *metricstore.Store, m metricstore.Metric, unit string, r Range, periodSeconds int) []Datapoint {
	g := r.grid(minutesOf(periodSeconds))
	var result []Datapoint
	for _, s := range g.read(store, m) {
		for i, p := range s.Points {
			if p.Count > 0 && (unit == "" || unit == s.Unit) {
				result = append(result, Datapoint{g.start(i), s.Unit, p.Stats})
			}
		}
	}
	slices.SortStableFunc(result, func(a, b Datapoint) int { return cmp.Compare(a.Start, b.Start) })
	return result
}

// metricStat is a query for one statistic of one metric.
type metricStat metricdata.MetricStat

func (m metricStat) eval(e *evaluation, g grid) (value, error) {
	if err := e.step(1); err != nil {
		return value{}, err
	}
	s, notes, err := e.read(StoreMetric(e.account, m.Metric), m.Stat, m.Unit, g)
	return value{seriesKind, []series{s}, notes}, err
}

// read returns one statistic of a metric as a time series. If unit is empty, it uses the first unit that has data.
func (e *evaluation) read(m metricstore.Metric, stat, unit string, g grid) (series, Notes, error) {
	result, err := e.newSeries(g)
	if err != nil {
		return series{}, Notes{}, err
	}
	result.metric, result.stat = m, stat

	all, err := e.readUnits(m, g)
	if err != nil {
		return series{}, Notes{}, err
	}
	var notes Notes
	if unit == "" {
		units := unitsWithData(all)
		if len(units) > 0 {
			unit = units[0]
		}
		if len(units) > 1 {
			notes.Units = units
		}
	}
	// If the metric lacks the unit, fall back to the first series, which still shows which periods are unknown.
	stored := all[max(0, slices.IndexFunc(all, func(s metricstore.Series) bool { return s.Unit == unit }))]
	notes.NotRetained = stored.Partial
	for i, p := range stored.Points {
		provisional := e.forAlarm && p.Provisional
		if provisional {
			p.Stats = p.Timely
		}
		if stored.Unit != unit {
			p.Stats = metricstore.Stats{}
		}
		result.points[i] = pointOf(p.Stats, stat)
		if provisional || hasGaps(p) && (e.forAlarm || p.Count == 0) {
			result.points[i].State = Unknown
		}
		notes.Incomplete = notes.Incomplete || g.isIncomplete(i, p)
	}
	return result, notes, nil
}

// readUnits calls grid.read and charges a step for each unit after the first. Alarms are not charged, because their
// step count must not depend on the data and they have few metrics.
func (e *evaluation) readUnits(m metricstore.Metric, g grid) ([]metricstore.Series, error) {
	all := g.read(e.store, m)
	if e.forAlarm {
		return all, nil
	}
	return all, e.step(len(all) - 1)
}

func unitsWithData(all []metricstore.Series) []string {
	var units []string
	for _, s := range all {
		if slices.ContainsFunc(s.Points, func(p metricstore.Point) bool { return p.Count > 0 }) {
			units = append(units, s.Unit)
		}
	}
	return units
}
