package metricquery

import (
	"math"
	"slices"
)

// function computes a value from arguments on the same grid. It follows "Metric math syntax and
// functions" in the CloudWatch User Guide.
type function func(e *evaluation, g grid, args []value) (value, error)

var operators = map[string]function{
	"+":   arithmetic(func(a, b float64) float64 { return a + b }),
	"-":   arithmetic(func(a, b float64) float64 { return a - b }),
	"*":   arithmetic(func(a, b float64) float64 { return a * b }),
	"/":   arithmetic(func(a, b float64) float64 { return a / b }),
	"^":   arithmetic(math.Pow),
	"==":  predicate(func(a, b float64) bool { return a == b }),
	"!=":  predicate(func(a, b float64) bool { return a != b }),
	"<":   predicate(func(a, b float64) bool { return a < b }),
	"<=":  predicate(func(a, b float64) bool { return a <= b }),
	">":   predicate(func(a, b float64) bool { return a > b }),
	">=":  predicate(func(a, b float64) bool { return a >= b }),
	"AND": and,
	"&&":  and,
	"OR":  or,
	"||":  or,
}

var (
	and = predicate(func(a, b float64) bool { return a != 0 && b != 0 })
	or  = predicate(func(a, b float64) bool { return a != 0 || b != 0 })
)

// functions lists the metric math functions, except seriesFunctions and FILL, METRICS and SEARCH, which have their own
// syntax.
var functions = map[string]struct {
	function         function
	minArgs, maxArgs int
}{
	"AVG":          {aggregate("AVG", average), 1, 1},
	"MAX":          {aggregate("MAX", maximum), 1, 1},
	"MIN":          {aggregate("MIN", minimum), 1, 1},
	"SUM":          {aggregate("SUM", sum), 1, 1},
	"IF":           {choose, 2, 3},
	"PERIOD":       {period, 1, 1},
	"REMOVE_EMPTY": {removeEmpty, 1, 1},
}

// pointwise applies f to the points of args in each period, once per element if an argument is an array. The result is
// unknown wherever an argument is unknown, so f never sees an unknown point.
func (e *evaluation) pointwise(g grid, args []value, f func([]Point) Point) (value, error) {
	widest, tied := args[0], false
	for _, arg := range args[1:] {
		if arg.kind >= widest.kind {
			widest, tied = arg, arg.kind == widest.kind
		}
	}
	switch {
	case widest.kind == scalarKind:
		g.n = 1
	case widest.kind == arrayKind && tied:
		return value{}, errorf("Two arrays of time series cannot be combined.")
	}
	result := value{kind: widest.kind}
	points := make([]Point, len(args))
	for j, source := range widest.series {
		s, err := e.newSeries(g)
		if err != nil {
			return value{}, err
		}
		if !tied {
			source.points = s.points
			s = source
		}
		for i := range s.points {
			for k := range args {
				points[k] = args[k].at(j, i)
			}
			if slices.ContainsFunc(points, isUnknown) {
				s.points[i] = Point{State: Unknown}
			} else {
				p := f(points)
				s.points[i] = Point{State: p.State, Value: p.Value}
			}
		}
		result.series = append(result.series, s)
	}
	return result, nil
}

func isUnknown(p Point) bool { return p.State == Unknown }
func isPresent(p Point) bool { return p.State == Present }

// arithmetic builds a binary operator. A missing operand counts as 0, except that combining a missing point with a
// scalar yields a missing point.
func arithmetic(op func(a, b float64) float64) function {
	return func(e *evaluation, g grid, args []value) (value, error) {
		scalars := args[0].kind == scalarKind && args[1].kind == scalarKind
		hasData := func(k int, p []Point) bool { return isPresent(p[k]) && (scalars || args[k].kind != scalarKind) }
		return e.pointwise(g, args, func(p []Point) Point {
			if !hasData(0, p) && !hasData(1, p) {
				return Point{}
			}
			return present(op(p[0].Value, p[1].Value))
		})
	}
}

func predicate(test func(a, b float64) bool) function {
	return arithmetic(func(a, b float64) float64 {
		if test(a, b) {
			return 1
		}
		return 0
	})
}

// choose implements the IF function.
func choose(e *evaluation, g grid, args []value) (value, error) {
	return e.pointwise(g, args, func(p []Point) Point {
		switch {
		case !isPresent(p[0]):
			return Point{}
		case p[0].Value == 0 && len(p) == 2:
			return Point{}
		case p[0].Value == 0:
			return p[2]
		case args[0].kind == scalarKind:
			return p[1]
		}
		return present(p[1].Value) // a missing value becomes 0
	})
}

func fill(e *evaluation, g grid, args []value) (value, error) {
	if args[0].kind == scalarKind {
		return value{}, needsSeries("FILL")
	}
	return e.pointwise(g, args, func(p []Point) Point {
		if isPresent(p[0]) {
			return p[0]
		}
		return p[1]
	})
}

func period(_ *evaluation, g grid, args []value) (value, error) {
	if args[0].kind != seriesKind {
		return value{}, errorf("The argument of PERIOD must be a single time series.")
	}
	return scalar(present(float64(g.period) * 60)), nil
}

func removeEmpty(e *evaluation, _ grid, args []value) (value, error) {
	if args[0].kind == scalarKind {
		return value{}, needsSeries("REMOVE_EMPTY")
	}
	all, err := e.clone(args[0].series)
	for i := range all {
		all[i].removed = all[i].removed || !slices.ContainsFunc(all[i].points, isPresent)
	}
	return value{kind: arrayKind, series: all}, err
}

func needsSeries(function string) error {
	return errorf("The first argument of %s must be a time series or an array of time series.", function)
}
