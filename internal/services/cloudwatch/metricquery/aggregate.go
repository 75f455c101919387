package metricquery

import "holdfast.internal/internal/cluster/metricstore"

// aggregate returns the implementation of AVG, MAX, MIN or SUM, which reduces a time series to a scalar and an array to
// a time series.
func aggregate(name, stat string) function {
	return func(e *evaluation, g grid, args []value) (value, error) {
		switch arg := args[0]; arg.kind {
		case seriesKind:
			return e.overTime(g, arg.series[0], stat), nil
		case arrayKind:
			return e.overArray(g, arg.series, stat)
		}
		return value{}, needsSeries(name)
	}
}

type summary struct {
	metricstore.Stats
	unknown bool
}

func (s *summary) merge(o metricstore.Stats) {
	switch {
	case s.Count == 0:
		s.Stats = o
	case o.Count > 0:
		s.Stats = metricstore.Stats{Count: s.Count + o.Count, Sum: s.Sum + o.Sum, Min: min(s.Min, o.Min), Max: max(s.Max, o.Max)}
	}
}

func (s *summary) add(p Point) {
	switch p.State {
	case Present:
		s.merge(metricstore.Stats{Count: 1, Sum: p.Value, Min: p.Value, Max: p.Value})
	case Unknown:
		s.unknown = true
	}
}

func (s *summary) point(stat string) Point {
	switch {
	case s.unknown:
		return Point{State: Unknown}
	case s.Count == 0:
		return Point{}
	}
	return present(Statistic(s.Stats, stat))
}

func (e *evaluation) overTime(g grid, s series, stat string) value {
	var total summary
	incomplete := false
	for i, p := range s.points {
		total.add(p)
		incomplete = incomplete || isUnknown(p) && g.start(i) < g.now
	}
	total.unknown = total.unknown && (e.forAlarm || total.Count == 0)
	result := scalar(total.point(stat))
	result.notes.Incomplete = incomplete
	return result
}

func (e *evaluation) overArray(g grid, all []series, stat string) (value, error) {
	result, err := e.newSeries(g)
	if err != nil {
		return value{}, err
	}
	for i := range result.points {
		// An empty array gives no way to distinguish missing periods from unknown periods, so assume unknown.
		total := summary{unknown: len(all) == 0}
		elements := 0.0
		for j := range all {
			if p := all[j].points[i]; !all[j].removed {
				total.add(p)
				elements++
			} else if isUnknown(p) {
				total.add(p)
			}
		}
		if total.Count > 0 {
			total.Count = elements // for AVG, a missing value counts as 0
		}
		result.points[i] = total.point(stat)
	}
	return value{kind: seriesKind, series: []series{result}}, nil
}
