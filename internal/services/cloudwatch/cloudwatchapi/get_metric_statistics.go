package cloudwatchapi

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
)

// maxPeriods is how many periods a GetMetricStatistics request may span.
const maxPeriods = 1440

func getMetricStatistics(r *awsapi.Request) error {
	in := inputOf(r)
	in.Require("Namespace", "MetricName", "StartTime", "EndTime", "Period")
	metric, unit := readMetric(in), in.Enum("Unit", units...)
	start, end, period := in.Time("StartTime"), in.Time("EndTime"), in.Positive("Period", math.MaxInt32)
	statistics := in.Enums("Statistics", len(metricquery.Statistics), metricquery.Statistics...)
	extended := in.Texts("ExtendedStatistics", 10, 0, awsshape.Unlimited)
	if err := cmp.Or(in.Err(), checkTimes(start, end, errInvalidParameter)); err != nil {
		return err
	}
	switch {
	case len(extended) > 0:
		return errInvalidParameter.With("Holdfast does not support the parameter ExtendedStatistics.")
	case len(statistics) == 0:
		return errInvalidCombination.With("At least one of the parameters Statistics and ExtendedStatistics must be specified.")
	}
	if err := checkPeriods(r, start, end, period); err != nil {
		return err
	}
	minutes, err := awaitRange(r, start, end)
	if err != nil {
		return err
	}
	datapoints := metricquery.Datapoints(r.Config.Metrics, metricquery.StoreMetric(r.Caller.Account, metric), unit, minutes, period)
	out := awsshape.Write(r)
	out.Text("Label", metric.Name)
	awsshape.WriteList(out, "Datapoints", datapoints, func(d metricquery.Datapoint) {
		out.Time("Timestamp", timeOfMinute(r, d.Start))
		for _, name := range metricquery.Statistics {
			if slices.Contains(statistics, name) {
				out.Float(name, metricquery.Statistic(d.Stats, name))
			}
		}
		out.Text("Unit", d.Unit)
	})
	return nil
}

// checkPeriods checks the length of a period, and how many of them fit between start and end.
func checkPeriods(r *awsapi.Request, start, end time.Time, period int) error {
	switch {
	case metricquery.IsPeriod(period):
	case period < 60:
		return errInvalidParameter.With("The parameter Period must be a value in the set [1, 5, 10, 20, 30].")
	default:
		return errInvalidParameter.With("The parameter Period must be a multiple of 60.")
	}
	count := (end.UnixMilli() - start.UnixMilli()) * 60 / (int64(period) * r.Settings.Minute.Milliseconds())
	if count > maxPeriods {
		return errInvalidCombination.With(fmt.Sprintf("You have requested up to %d datapoints, which exceeds the limit of %d. "+
			"You may reduce the datapoints requested by increasing Period, or decreasing the time range.", count, maxPeriods))
	}
	return nil
}
