package metricquery

import (
	"slices"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/metricdata"
)

// Alarm holds the compiled queries of an alarm. It is immutable.
type Alarm struct {
	plan   *Plan
	result *query
}

// CompileAlarm compiles queries that yield one time series from a fixed set of metrics. Its errors
// are of type [*Error].
//
// It rejects SEARCH, as AWS does. It also rejects SELECT: the store retains only the busiest series
// and those that alarms name, so an aggregate over an open set of metrics could stay unknown forever.
func CompileAlarm(queries []metricdata.Query) (*Alarm, error) {
	p, err := Compile(queries)
	if err != nil {
		return nil, err
	}
	a := &Alarm{plan: p}
	metrics := len(slices.Collect(p.metrics("")))
	if metrics > maxAlarmMetrics || len(queries)-metrics > maxAlarmExpressions {
		return nil, errorf("An alarm can have at most %d metrics and %d expressions.", maxAlarmMetrics, maxAlarmExpressions)
	}
	results := slices.DeleteFunc(slices.Clone(p.queries), func(q *query) bool { return !q.ReturnData })
	if len(results) != 1 {
		return nil, errorf("Exactly one element of the metrics list should return data.")
	}
	a.result = results[0]
	for _, q := range p.queries {
		if q.lookup != "" {
			return nil, q.wrap(unsupported(q.lookup + " in alarms. Name each metric in a MetricStat"))
		}
	}
	// Result types and step counts do not depend on the data, so evaluating zero periods is enough to check them.
	e := a.newEvaluation(nil, "")
	for _, q := range p.queries {
		if err := a.check(e, q); err != nil {
			return nil, q.wrap(err)
		}
	}
	return a, nil
}

func (a *Alarm) check(e *evaluation, q *query) error {
	switch {
	case q.period != 0 && q.period < 10:
		return errorf("The period of an alarm must be 10, 20, 30 or a multiple of 60.")
	case q.period != 0 && a.Period() != 0 && q.period != a.Period():
		return errorf("All metrics and expressions of an alarm must have the same period.")
	}
	for _, m := range q.metrics {
		if len(slices.Collect(a.plan.metrics(m))) == 0 { // an aggregate over an empty array would always be unknown
			return errorf("METRICS(%q) matches no metric.", m)
		}
	}
	v, err := e.query(q, grid{period: 1})
	if err == nil && q == a.result && (v.kind != seriesKind || q.period == 0) {
		return errorf("The result of an alarm must be a single time series that depends on a metric.")
	}
	return err
}

func (a *Alarm) newEvaluation(store *metricstore.Store, account string) *evaluation {
	return &evaluation{cost: cost{maxSteps: maxAlarmSteps}, plan: a.plan, store: store, account: account, forAlarm: true}
}

// Since returns the state version from which all nodes can evaluate the alarm, or 0 if every release can.
func (a *Alarm) Since() (version uint32) {
	for _, q := range a.plan.queries {
		version = max(version, q.since)
	}
	return version
}

// Period returns the period of the alarm, in seconds.
func (a *Alarm) Period() int { return a.result.period }

// Evaluate returns the n periods that precede end, oldest first. A period is unknown if any of its minutes is unknown,
// or if it is older than [metricstore.FineMinutes] and is not aligned to the store's five-minute blocks.
func (a *Alarm) Evaluate(store *metricstore.Store, account string, end metricstore.Minute, n int) []Point {
	period := minutesOf(a.Period())
	g := grid{from: end - metricstore.Minute(n)*metricstore.Minute(period), end: end, period: period, n: n, now: end}
	v, err := a.newEvaluation(store, account).query(a.result, g)
	if err != nil { // happens only if n is far more than the store retains
		return slices.Repeat([]Point{{State: Unknown}}, n)
	}
	return v.series[0].points
}
