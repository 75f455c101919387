package metricquery

import (
	"slices"

	"holdfast.internal/internal/cluster/metricstore"
)

// kind is the type of a value. Combining values of different kinds yields the highest kind in the order below.
type kind uint8

const (
	scalarKind kind = iota
	seriesKind
	arrayKind
)

// value is the result of evaluating a node. Values share their series and points, which must never be modified.
type value struct {
	kind   kind
	series []series // exactly one series unless kind is arrayKind; a scalar's series has one point
	notes  Notes
}

// series is a time series with one point for each period of a grid.
type series struct {
	points []Point
	// removed is set by REMOVE_EMPTY. The series stays in its array, so that its unknown periods still propagate to
	// anything computed from the array.
	removed bool

	label  string
	metric metricstore.Metric // source metric, or zero if the series derives from several metrics
	stat   string
}

// Memory estimates in bytes.
const (
	pointSize  = 24
	seriesSize = 160
	// In a response, each result needs resultSize bytes for its markup and messages, plus up to escapedSize bytes for
	// each byte of its label.
	resultSize  = 1536
	escapedSize = len(`\u0001`)
)

func scalar(p Point) value {
	return value{kind: scalarKind, series: []series{{points: []Point{p}}}}
}

// at returns the point for period i of series j. A scalar ignores both indexes, and a single series ignores j.
func (v *value) at(j, i int) Point {
	switch v.kind {
	case scalarKind:
		return v.series[0].points[0]
	case seriesKind:
		return v.series[0].points[i]
	}
	return v.series[j].points[i]
}

// Notes are caveats about a result. They cover all metrics that the result's query reads.
type Notes struct {
	Incomplete  bool     // a value was computed from only some of the minutes that it covers
	NotRetained bool     // the store had no space for some minutes of a metric
	Truncated   bool     // a SEARCH found more metrics than it may return
	Units       []string // units of a metric that has data in several units; the first unit was used
}

func (n *Notes) add(other Notes) {
	n.Incomplete = n.Incomplete || other.Incomplete
	n.NotRetained = n.NotRetained || other.NotRetained
	n.Truncated = n.Truncated || other.Truncated
	if n.Units == nil {
		n.Units = other.Units
	}
}

// evaluation is one run of a plan. It uses one grid for each period length.
type evaluation struct {
	cost
	plan            *Plan
	store           *metricstore.Store
	account, region string
	forAlarm        bool // skip labels, and make an aggregate over time unknown if any part of that time is unknown
	done            map[queryAtPeriod]value
}

type queryAtPeriod struct {
	query  *query
	period int
}

// query returns the labeled value of q. An expression reads its inputs at its own period, so a
// query may be evaluated on several grids.
func (e *evaluation) query(q *query, g grid) (value, error) {
	key := queryAtPeriod{q, g.period}
	if v, ok := e.done[key]; ok {
		return v, nil
	}
	v, err := q.root.eval(e, g)
	if err == nil && !e.forAlarm {
		v.series, err = e.label(q, v, g)
	}
	if err != nil {
		return value{}, err
	}
	if e.done == nil {
		e.done = map[queryAtPeriod]value{}
	}
	e.done[key] = v
	return v, nil
}

func (e *evaluation) newSeries(g grid) (series, error) {
	if err := e.allocate(seriesSize + g.n*pointSize); err != nil {
		return series{}, err
	}
	return series{points: make([]Point, g.n)}, nil
}

// clone copies the series, charging their memory to the evaluation. The copies share the original points.
func (e *evaluation) clone(s []series) ([]series, error) {
	if err := e.allocate(len(s) * seriesSize); err != nil {
		return nil, err
	}
	return slices.Clone(s), nil
}

func (n number) eval(*evaluation, grid) (value, error) {
	return scalar(present(float64(n))), nil
}

func (r reference) eval(e *evaluation, g grid) (value, error) {
	return e.query(e.plan.byID[string(r)], g)
}

func (m metrics) eval(e *evaluation, g grid) (value, error) {
	var items list
	for q := range e.plan.metrics(m) {
		items = append(items, reference(q.ID))
	}
	return items.eval(e, g)
}

func (l list) eval(e *evaluation, g grid) (value, error) {
	items, notes, err := e.operands(l, g)
	if err != nil {
		return value{}, err
	}
	result := value{kind: arrayKind, notes: notes}
	for _, item := range items {
		if item.kind == scalarKind {
			return value{}, errorf("An array can contain only time series, not scalars.")
		}
		if err := e.allocate(len(item.series) * seriesSize); err != nil {
			return value{}, err
		}
		result.series = append(result.series, item.series...)
	}
	return result, nil
}

func (c call) eval(e *evaluation, g grid) (value, error) {
	args, notes, err := e.operands(c.args, g)
	if err != nil {
		return value{}, err
	}
	result, err := c.function(e, g, args)
	result.notes.add(notes)
	return result, err
}

// operands evaluates nodes, and counts a step for each series that they yield.
func (e *evaluation) operands(nodes []node, g grid) ([]value, Notes, error) {
	values := make([]value, len(nodes))
	var notes Notes
	for i, n := range nodes {
		v, err := n.eval(e, g)
		if err == nil {
			err = e.step(max(1, len(v.series)))
		}
		if err != nil {
			return nil, Notes{}, err
		}
		values[i] = v
		notes.add(v.notes)
	}
	return values, notes, nil
}
