package cloudwatchapi

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/pure/clustertime"
)

const (
	defaultRecords, maxRecords = 50, 100
	metricAlarmType            = "MetricAlarm"
)

var errBadToken = errInvalidNextToken.With("The parameter NextToken is not valid.")

func readMaxRecords(in awsshape.Input) int {
	return cmp.Or(in.Positive("MaxRecords", maxRecords), defaultRecords)
}

// readPageToken decodes NextToken into the position after which the page begins, or "" for the first page.
func readPageToken(in awsshape.Input, scope string) (after string, ok bool) {
	if token := in.Text("NextToken", 0, awsshape.Unlimited); token != "" {
		return awsapi.ReadPageToken(token, scope)
	}
	return "", true
}

// wantsMetricAlarms reports whether the AlarmTypes filter allows metric alarms, the only type that Holdfast has.
func wantsMetricAlarms(in awsshape.Input) bool {
	types := in.Enums("AlarmTypes", awsshape.Unlimited, "CompositeAlarm", metricAlarmType, "LogAlarm")
	return len(types) == 0 || slices.Contains(types, metricAlarmType)
}

func describeAlarms(r *awsapi.Request) (err error) {
	const scope = "alarms"
	in := inputOf(r)
	in.Unsupported("ChildrenOfAlarmName", "ParentsOfAlarmName")
	after, validToken := readPageToken(in, scope)
	q := cloudwatch.ListAlarms{
		Account: r.Caller.Account, Names: readAlarmNames(in), Prefix: in.Text("AlarmNamePrefix", 1, maxAlarmName),
		State: readStateValue(in), ActionPrefix: in.Text("ActionPrefix", 1, maxARN), After: after, Limit: readMaxRecords(in),
	}
	var page cloudwatch.AlarmPage
	switch wanted := wantsMetricAlarms(in); {
	case in.Err() != nil:
		return in.Err()
	case !validToken:
		return errBadToken
	case len(q.Names) > 0 && q.Prefix != "":
		return errValidation.With("The parameters AlarmNames and AlarmNamePrefix are mutually exclusive.")
	case wanted:
		if page, err = awsapi.Do[cloudwatch.AlarmPage](r, q); err != nil {
			return err
		}
	}
	out := awsshape.Write(r)
	writeAlarms(r, page.Alarms)
	out.Texts("CompositeAlarms", nil)
	out.Texts("LogAlarms", nil)
	if page.More {
		out.Text("NextToken", awsapi.PageToken(scope, page.Alarms[len(page.Alarms)-1].Name))
	}
	return nil
}

// describeAlarmsForMetric collects all pages of alarms, because this operation's response is not paginated.
func describeAlarmsForMetric(r *awsapi.Request) error {
	in := inputOf(r)
	in.Unsupported("ExtendedStatistic")
	in.Require("MetricName", "Namespace")
	want := readStat(in)
	if err := in.Err(); err != nil {
		return err
	}
	var alarms []cloudwatch.Alarm
	for q := (cloudwatch.ListAlarms{Account: r.Caller.Account, Metric: &want.Metric, Limit: cloudwatch.MaxAlarms}); ; {
		page, err := awsapi.Do[cloudwatch.AlarmPage](r, q)
		if err != nil {
			return err
		}
		if alarms = append(alarms, page.Alarms...); !page.More {
			break
		}
		q.After = alarms[len(alarms)-1].Name
	}
	writeAlarms(r, slices.DeleteFunc(alarms, func(a cloudwatch.Alarm) bool {
		return want.Stat != "" && want.Stat != a.Stat.Stat || want.Period != 0 && want.Period != a.Stat.Period || want.Unit != "" && want.Unit != a.Stat.Unit
	}))
	return nil
}

// writeAlarms omits optional members that the client did not set, because Terraform would report them as drift.
func writeAlarms(r *awsapi.Request, alarms []cloudwatch.Alarm) {
	out := awsshape.Write(r)
	awsshape.WriteList(out, "MetricAlarms", alarms, func(a cloudwatch.Alarm) {
		out.Text("AlarmName", a.Name)
		out.Text("AlarmArn", a.ARN(r.Settings.ARNs()))
		out.OptionalText("AlarmDescription", a.Description)
		out.Time("AlarmConfigurationUpdatedTimestamp", utc(a.ConfigUpdated))
		out.Bool("ActionsEnabled", a.ActionsEnabled)
		out.Texts("OKActions", a.OKActions)
		out.Texts("AlarmActions", a.AlarmActions)
		out.Texts("InsufficientDataActions", a.InsufficientDataActions)
		out.Text("StateValue", string(a.Status.Value))
		out.Text("StateReason", a.Status.Reason)
		out.OptionalText("StateReasonData", a.Status.ReasonData)
		out.Time("StateUpdatedTimestamp", utc(a.StateUpdated))
		out.Time("StateTransitionedTimestamp", utc(a.StateUpdated))
		writeDimensions(out, a.Stat.Metric.Dimensions)
		if len(a.Metrics) > 0 {
			writeQueries(out, "Metrics", a.Metrics)
		} else {
			out.Text("MetricName", a.Stat.Metric.Name)
			out.Text("Namespace", a.Stat.Metric.Namespace)
			out.Text("Statistic", a.Stat.Stat)
			out.Int("Period", int64(a.Stat.Period))
			out.OptionalText("Unit", a.Stat.Unit)
		}
		out.Int("EvaluationPeriods", int64(a.EvaluationPeriods))
		if a.DatapointsToAlarm != 0 {
			out.Int("DatapointsToAlarm", int64(a.DatapointsToAlarm))
		}
		out.Float("Threshold", a.Threshold)
		out.Text("ComparisonOperator", string(a.Comparison))
		out.OptionalText("TreatMissingData", string(a.TreatMissingData))
	})
}

func utc(t clustertime.Time) time.Time { return time.UnixMilli(int64(t)).UTC() }
