package console

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strconv"
	"time"

	"holdfast.internal/httpapi/console/chart"
	"holdfast.internal/internal/cluster/metricstore"
)

// alarmGraph is the data for the template "alarm-graph".
type alarmGraph struct {
	Title, Period       string
	Axis                chart.Axis
	Top, Middle, Bottom string // labels of the y-axis
	Path, Dots          string
	Threshold           string
	ThresholdY          float64
	Rows                []plotRow // newest first
	Problem             error     // why there is no graph
}

// alarmSeries is the result of GetMetricData for the query that an alarm evaluates.
type alarmSeries struct {
	Timestamps []float64 // start of each period, in seconds
	Values     []float64
}

// graphOf reads an alarm's series through the API, which decides whether the user may see it.
func (v *request) graphOf(account, name string) (g alarmGraph) {
	if g.Problem = v.mayRead("cloudwatch:DescribeAlarms", alarmSubject(account, name)); g.Problem != nil {
		return g
	}
	ctx, cancel := context.WithTimeout(v.httpRequest.Context(), metricPatience)
	defer cancel()
	a := v.api(account)
	d, err := describeAlarm(name)(ctx, a)
	var data struct{ MetricDataResults []alarmSeries }
	queries, title, period := alarmQueries(d)
	from, to := graphRange(time.UnixMilli(v.session.NowMS), period, memberAs[int](d["EvaluationPeriods"]))
	if err == nil {
		request := map[string]any{"MetricDataQueries": queries, "StartTime": from.Unix(), "EndTime": to.Unix(), "ScanBy": "TimestampAscending"}
		err = a.cloudWatch(ctx, "GetMetricData", request, &data)
	}
	if err != nil && ctx.Err() != nil {
		err = errors.New("reading the metrics timed out")
	}
	if g.Problem = err; err == nil && len(data.MetricDataResults) > 0 {
		g.Title, g.Period = title, age(period.Milliseconds())
		g.draw(data.MetricDataResults[0], memberAs[float64](d["Threshold"]), period, to)
	}
	return g
}

// alarmQueries returns the alarm's series as a list of MetricDataQuery, with its description and period.
func alarmQueries(d awsObject) (queries any, title string, period time.Duration) {
	seconds := memberAs[int](d["Period"])
	title = d.text("Statistic") + " of " + d.text("MetricName")
	stat := map[string]any{
		"Metric": map[string]any{"Namespace": d["Namespace"], "MetricName": d["MetricName"], "Dimensions": d["Dimensions"]},
		"Stat":   d["Statistic"], "Period": max(seconds, 60),
	}
	if d["Unit"] != nil {
		stat["Unit"] = d["Unit"]
	}
	queries = []any{map[string]any{"Id": "m1", "MetricStat": stat}}
	for _, q := range memberAs[[]struct {
		ID, Expression, Label string
		ReturnData            bool
		Period                int
		MetricStat            struct{ Period int }
	}](d["Metrics"]) {
		queries, seconds = d["Metrics"], max(seconds, q.Period, q.MetricStat.Period)
		if q.ReturnData {
			title = cmp.Or(q.Label, q.Expression, q.ID)
		}
	}
	return queries, title, time.Duration(max(seconds, 60)) * time.Second // shorter periods are evaluated as one minute
}

// graphRange returns whole periods that end where the alarm's evaluation ends. They span the one-minute history or, for
// long periods and windows, the five-minute history.
func graphRange(now time.Time, period time.Duration, evaluated int) (from, to time.Time) {
	const fine, coarse = metricstore.FineMinutes * time.Minute, metricstore.CoarsePeriod * time.Minute
	span, step := fine, time.Minute
	if period%coarse == 0 && (period >= time.Hour || period*time.Duration(evaluated) > fine) {
		span, step = 24*time.Hour, coarse
	}
	to = now.Truncate(step)
	return to.Add(-span / period * period), to
}

func (g *alarmGraph) draw(series alarmSeries, threshold float64, period time.Duration, end time.Time) {
	scale := chart.NewScale(append(slices.Clone(series.Values), threshold))
	g.Top, g.Middle, g.Bottom = axisLabel(scale.Top), axisLabel((scale.Top+scale.Bottom)/2), axisLabel(scale.Bottom)
	g.Threshold, g.ThresholdY = metricValue(threshold), scale.Y(threshold)
	times, heights := make([]int64, len(series.Values)), make([]*float64, len(series.Values))
	for i, value := range series.Values {
		times[i], heights[i] = int64(series.Timestamps[i]*1000), new(100-scale.Y(value))
		g.Rows = append(g.Rows, plotRow{times[i], []string{metricValue(value)}})
	}
	slices.Reverse(g.Rows)
	g.Axis = chart.NewLongAxis(slices.Min(append(times, end.UnixMilli())), end.UnixMilli())
	g.Path, g.Dots = g.Axis.Path(times, heights, 100, period*3/2), g.Axis.Path(times, heights, 100, 0)
}

// metricValue formats a value of any magnitude, without the noise of floating-point arithmetic.
func metricValue(value float64) string {
	if value == math.Trunc(value) && math.Abs(value) < 1e15 {
		return number(int64(value))
	}
	return strconv.FormatFloat(value, 'g', 10, 64)
}

// axisLabel is like metricValue, but short enough for the margin of a chart.
func axisLabel(value float64) string {
	if math.Abs(value) >= 1e6 {
		return strconv.FormatFloat(value, 'g', 3, 64)
	}
	return metricValue(value)
}
