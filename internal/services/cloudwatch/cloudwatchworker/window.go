package cloudwatchworker

import (
	"math"
	"slices"
	"time"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/alarmtext"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
	"holdfast.internal/pure/clustertime"
)

// maxFineWindow is the longest window, in minutes, that advances every minute. Longer windows advance every five.
const maxFineWindow = 3 * 60

// window is the evaluation range of an alarm: its evaluation periods, plus a few earlier periods whose datapoints are
// used when recent datapoints are missing.
type window struct {
	end    clustertime.Time
	period time.Duration
	points []metricquery.Point // newest first
	marks  []mark              // marks[i] classifies points[i]
}

// readWindow reads an alarm's evaluation range as of a closed minute.
func readWindow(store *metricstore.Store, a *cloudwatch.Alarm, last metricstore.Minute, minuteLength time.Duration) (window, error) {
	query, err := metricquery.CompileAlarm(a.Queries())
	if err != nil {
		return window{}, err
	}
	minutes := max(query.Period()/60, 1)
	end, periods := evaluationRange(last, minutes, a.EvaluationPeriods)
	w := window{end: end.Start(minuteLength), period: time.Duration(minutes) * minuteLength, points: query.Evaluate(store, a.Account, end, periods)}
	slices.Reverse(w.points)
	for _, p := range w.points {
		w.marks = append(w.marks, classify(&a.Config, p))
	}
	return w, nil
}

// evaluationRange returns the end of the evaluation range and its length in periods, for an alarm with n periods of the
// given minutes. It omits extra periods that are beyond the retention limit, since they would always be unknown.
func evaluationRange(last metricstore.Minute, minutes, n int) (end metricstore.Minute, periods int) {
	end, periods = last+1, n+2
	if minutes == 1 {
		periods = n + 5
	}
	retained := metricstore.FineMinutes
	if n*minutes > maxFineWindow {
		end, retained = end-end%metricstore.CoarsePeriod, metricstore.KeptMinutes-metricstore.CoarsePeriod
	}
	return end, max(n, min(periods, retained/minutes))
}

// classify compares a period with the threshold. Even if the period has a gap, its known minutes may decide the result,
// for example when their maximum is already too high. Without this, one restart would silence an alarm for a whole
// period, which can be a day.
func classify(c *cloudwatch.Config, p metricquery.Point) mark {
	if p.State == metricquery.Missing {
		return missing
	}
	result := compare(c, p.Value)
	if p.State == metricquery.Present {
		return result
	}
	if limit, ok := extreme(c); ok && p.SampleCount > 0 && compare(c, limit) == result {
		return result
	}
	return unknown
}

// extreme returns +Inf if more samples can only raise the alarm's statistic, and -Inf if they can only lower it. It
// reports false if they can move it either way.
func extreme(c *cloudwatch.Config) (float64, bool) {
	switch c.Stat.Stat {
	case "Maximum", "SampleCount":
		return math.Inf(1), true
	case "Minimum":
		return math.Inf(-1), true
	case "Sum": // only custom metrics can have negative samples
		return math.Inf(1), cloudwatch.IsReserved(c.Stat.Metric.Namespace)
	}
	return 0, false
}

func compare(c *cloudwatch.Config, value float64) mark {
	switch {
	case c.Comparison == cloudwatch.GreaterThanOrEqual && value >= c.Threshold,
		c.Comparison == cloudwatch.GreaterThan && value > c.Threshold,
		c.Comparison == cloudwatch.LessThan && value < c.Threshold,
		c.Comparison == cloudwatch.LessThanOrEqual && value <= c.Threshold:
		return breaching
	}
	return notBreaching
}

func (w *window) evidence(d decision, now clustertime.Time) alarmtext.Evaluation {
	e := alarmtext.Evaluation{State: d.state, At: now, Filled: d.filled}
	start := w.end
	for i, m := range w.marks[:d.used] {
		start = start.Add(-w.period)
		e.Datapoints = append(e.Datapoints, alarmtext.Datapoint{
			Start: start, Present: m == breaching || m == notBreaching, Breaching: m == breaching,
			Value: w.points[i].Value, SampleCount: w.points[i].SampleCount,
		})
	}
	return e
}
