package cloudwatchapi

import (
	"errors"
	"math"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
)

// units lists the values of CloudWatch's StandardUnit enum.
var units = []string{
	"Seconds", "Microseconds", "Milliseconds", "Bytes", "Kilobytes", "Megabytes", "Gigabytes", "Terabytes",
	"Bits", "Kilobits", "Megabits", "Gigabits", "Terabits", "Percent", "Count",
	"Bytes/Second", "Kilobytes/Second", "Megabytes/Second", "Gigabytes/Second", "Terabytes/Second",
	"Bits/Second", "Kilobits/Second", "Megabits/Second", "Gigabits/Second", "Terabits/Second", "Count/Second", "None",
}

func readDimensions(in awsshape.Input) []metricdata.Dimension {
	var dimensions []metricdata.Dimension
	for _, d := range in.Structures("Dimensions", 30) {
		d.Require("Name", "Value")
		dimensions = append(dimensions, readDimension(d))
	}
	return dimensions
}

func readDimension(in awsshape.Input) metricdata.Dimension {
	return metricdata.Dimension{Name: in.Text("Name", 1, 255), Value: in.Text("Value", 1, 1024)}
}

func writeDimensions(out awsshape.Output, dimensions []metricdata.Dimension) {
	awsshape.WriteList(out, "Dimensions", dimensions, func(d metricdata.Dimension) {
		out.Text("Name", d.Name)
		out.Text("Value", d.Value)
	})
}

// readMetric reads the members Namespace, MetricName and Dimensions, which may all be absent.
func readMetric(in awsshape.Input) metricdata.Metric {
	return metricdata.Metric{Namespace: in.Text("Namespace", 1, 255), Name: in.Text("MetricName", 1, 255), Dimensions: readDimensions(in)}
}

func writeMetric(out awsshape.Output, m metricdata.Metric) {
	out.Text("Namespace", m.Namespace)
	out.Text("MetricName", m.Name)
	writeDimensions(out, m.Dimensions)
}

// readQueries reads a list of MetricDataQuery structures. Package metricquery does the semantic validation.
func readQueries(in awsshape.Input, member string) []metricdata.Query {
	var queries []metricdata.Query
	for _, q := range in.Structures(member, metricquery.MaxQueries) {
		q.Require("Id")
		queries = append(queries, metricdata.Query{
			ID:         q.Text("Id", 1, 255),
			MetricStat: readMetricStat(q),
			Expression: q.Text("Expression", 1, metricquery.MaxExpressionLength),
			Label:      q.Text("Label", 0, awsshape.Unlimited),
			ReturnData: q.Bool("ReturnData", true),
			Period:     q.Positive("Period", math.MaxInt32),
			AccountID:  q.Text("AccountId", 1, 255),
		})
	}
	return queries
}

func readMetricStat(query awsshape.Input) *metricdata.MetricStat {
	in, ok := query.Structure("MetricStat")
	if !ok {
		return nil
	}
	in.Require("Metric", "Period", "Stat")
	metric, _ := in.Structure("Metric")
	metric.Require("Namespace", "MetricName")
	return &metricdata.MetricStat{
		Metric: readMetric(metric),
		Period: in.Positive("Period", math.MaxInt32),
		Stat:   in.Text("Stat", 1, 255),
		Unit:   in.Enum("Unit", units...),
	}
}

func writeQueries(out awsshape.Output, member string, queries []metricdata.Query) {
	awsshape.WriteList(out, member, queries, func(q metricdata.Query) {
		out.Text("Id", q.ID)
		if m := q.MetricStat; m != nil {
			out.Structure("MetricStat", func() {
				out.Structure("Metric", func() { writeMetric(out, m.Metric) })
				out.Int("Period", int64(m.Period))
				out.Text("Stat", m.Stat)
				out.OptionalText("Unit", m.Unit)
			})
		}
		out.OptionalText("Expression", q.Expression)
		out.OptionalText("Label", q.Label)
		out.Bool("ReturnData", q.ReturnData)
		if q.Period != 0 {
			out.Int("Period", int64(q.Period))
		}
		out.OptionalText("AccountId", q.AccountID)
	})
}

// checkAccounts rejects queries for the metrics of other accounts.
func checkAccounts(r *awsapi.Request, queries []metricdata.Query) error {
	for _, q := range queries {
		if q.AccountID != "" && q.AccountID != r.Caller.Account {
			return errValidation.With("Holdfast does not support cross-account queries. The AccountId of '" + q.ID + "' must be that of the caller.")
		}
	}
	return nil
}

// queryError converts a metricquery.Error to an API validation error. It returns other errors unchanged.
func queryError(err error) error {
	if rejection, ok := errors.AsType[*metricquery.Error](err); ok {
		return errValidation.With(rejection.Message)
	}
	return err
}
