package metricquery

import (
	"math"
	"time"
)

// seriesFunctionsVersion is the state version from which all nodes can evaluate seriesFunctions, FILL with LINEAR and
// the operator ^.
const seriesFunctionsVersion = 6

// seriesFunctions lists further functions, all of which take one argument.
var seriesFunctions = map[string]function{
	"ABS":   mapValues(math.Abs),
	"CEIL":  mapValues(math.Ceil),
	"FLOOR": mapValues(math.Floor),
	"LOG":   mapValues(math.Log),
	"LOG10": mapValues(math.Log10),

	"DIFF":      difference("DIFF", func(change, _ float64) float64 { return change }),
	"DIFF_TIME": difference("DIFF_TIME", func(_, seconds float64) float64 { return seconds }),
	"RATE":      difference("RATE", func(change, seconds float64) float64 { return change / seconds }),

	"MINUTE": timePart("MINUTE", time.Time.Minute),
	"HOUR":   timePart("HOUR", time.Time.Hour),
	"DAY":    timePart("DAY", func(t time.Time) int { return (int(t.Weekday())+6)%7 + 1 }), // Monday is 1
	"DATE":   timePart("DATE", time.Time.Day),
	"MONTH":  timePart("MONTH", time.Time.Month),
	"YEAR":   timePart("YEAR", time.Time.Year),
	"EPOCH":  timePart("EPOCH", time.Time.Unix),

	"TIME_SERIES": timeSeries,
}

// mapValues builds a function that applies f to each value. A result that is not finite, such as LOG(0), is missing.
func mapValues(f func(float64) float64) function {
	return func(e *evaluation, g grid, args []value) (value, error) {
		return e.pointwise(g, args, func(p []Point) Point {
			if !isPresent(p[0]) {
				return Point{}
			}
			return present(f(p[0].Value))
		})
	}
}

// rewrite builds a function that copies each time series of its argument, and lets f modify the copy.
func rewrite(name string, f func(g grid, points []Point)) function {
	return func(e *evaluation, g grid, args []value) (value, error) {
		if args[0].kind == scalarKind {
			return value{}, needsSeries(name)
		}
		result, err := e.pointwise(g, args, func(p []Point) Point { return p[0] })
		for _, s := range result.series {
			f(g, s.points)
		}
		return result, err
	}
}

// difference builds a function of each value's change since the previous value, and of the seconds between them. The
// first value has no result. The result after an unknown period is unknown, because that period may have had a value.
func difference(name string, f func(change, seconds float64) float64) function {
	return rewrite(name, func(g grid, points []Point) {
		previous, at := Point{}, 0
		for i, p := range points {
			switch {
			case p.State == Missing:
				continue
			case isPresent(p) && isPresent(previous):
				points[i] = present(f(p.Value-previous.Value, float64(i-at)*float64(g.period)*60))
			case isPresent(p):
				points[i] = Point{State: previous.State}
			}
			previous, at = p, i
		}
	})
}

// timePart builds a function that yields a part of each period's start time in UTC, even if the period has no value.
func timePart[T ~int | ~int64](name string, part func(time.Time) T) function {
	return rewrite(name, func(g grid, points []Point) {
		for i, p := range points {
			if !isUnknown(p) {
				points[i] = present(float64(part(time.Unix(int64(g.start(i))*60, 0).UTC())))
			}
		}
	})
}

// fillRepeat implements FILL with REPEAT. Missing periods that follow an unknown period become unknown.
var fillRepeat = rewrite("FILL", func(_ grid, points []Point) {
	for i := 1; i < len(points); i++ {
		if points[i].State == Missing {
			points[i] = points[i-1]
		}
	}
})

// fillLinear implements FILL with LINEAR. A gap that borders on an unknown period becomes unknown, and a gap at either
// end of the series stays missing.
var fillLinear = rewrite("FILL", func(_ grid, points []Point) {
	from := -1
	for to, last := range points {
		if last.State == Missing {
			continue
		}
		for i := from + 1; from >= 0 && i < to; i++ {
			points[i] = Point{State: Unknown}
			if first := points[from]; isPresent(first) && isPresent(last) {
				points[i] = present(first.Value + (last.Value-first.Value)*float64(i-from)/float64(to-from))
			}
		}
		from = to
	}
})

func timeSeries(e *evaluation, g grid, args []value) (value, error) {
	if args[0].kind != scalarKind {
		return value{}, errorf("The argument of TIME_SERIES must be a scalar.")
	}
	s, err := e.newSeries(g)
	for i := range s.points {
		s.points[i] = args[0].at(0, i)
	}
	return value{kind: seriesKind, series: []series{s}}, err
}
