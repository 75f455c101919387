package cloudwatchapi

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsscalar"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/pure/clustertime"
)

// AWS's limits of PutMetricData.
const (
	maxData      = 1000
	maxValues    = 150
	maxMagnitude = 0x1p360
	maxAge       = 14 * 24 * time.Hour
	maxAhead     = 2 * time.Hour
)

func putMetricData(r *awsapi.Request) error {
	in := inputOf(r)
	in.Unsupported("EntityMetricData")
	in.Bool("StrictEntityValidation", false) // ignored, because it applies only to EntityMetricData
	namespace := in.Text("Namespace", 1, 255)
	var data []datum
	for _, item := range in.Structures("MetricData", maxData) {
		data = append(data, readDatum(item, namespace))
	}
	switch err := in.Err(); {
	case err != nil:
		return err
	case namespace == "":
		return errMissingParameter.With("The parameter Namespace is required.")
	case len(data) == 0:
		return errMissingParameter.With("The parameter MetricData is required.")
	}
	if err := checkNamespace(namespace); err != nil {
		return err
	}

	now := r.State.Now()
	put := cloudwatch.PutMetricData{Batch: metricdata.Batch{Account: r.Caller.Account}, Retention: metricstore.KeptMinutes * r.Settings.Minute}
	for _, d := range data {
		if err := cmp.Or(d.checkMetric(put.Account), d.checkOptions(now), d.checkValues()); err != nil {
			return err
		}
		if s := d.summary(); s.Count > 0 && (s.At == 0 || now.Sub(s.At) < put.Retention) { // empty or expired data would waste a slot in the series limit
			put.Data = append(put.Data, s)
		}
	}
	if len(put.Data) == 0 {
		return nil
	}
	_, err := awsapi.Do[any](r, put)
	return err
}

// datum is a MetricDatum as the client sent it.
type datum struct {
	in         awsshape.Input
	metric     metricdata.Metric
	unit       string
	timestamp  time.Time
	resolution int

	value          float64
	values, counts []float64
	statistics     metricdata.Datum // StatisticValues; only Count, Sum, Min and Max are set
}

func readDatum(in awsshape.Input, namespace string) datum {
	in.Require("MetricName")
	set, _ := in.Structure("StatisticValues")
	set.Require("SampleCount", "Sum", "Minimum", "Maximum")
	return datum{
		in:     in,
		metric: metricdata.Metric{Namespace: namespace, Name: in.Text("MetricName", 1, 255), Dimensions: readDimensions(in)},
		unit:   cmp.Or(in.Text("Unit", 1, awsshape.Unlimited), "None"), timestamp: in.Time("Timestamp"), resolution: in.Positive("StorageResolution", awsshape.Unlimited),
		value: in.Float("Value"), values: in.Floats("Values"), counts: in.Floats("Counts"),
		statistics: metricdata.Datum{Count: set.Float("SampleCount"), Sum: set.Float("Sum"), Min: set.Float("Minimum"), Max: set.Float("Maximum")},
	}
}

func invalidParameter(name, problem string) error {
	return errInvalidParameter.With("The parameter " + name + " " + problem + ".")
}

func checkNamespace(namespace string) error {
	if cloudwatch.IsReserved(namespace) || namespace[0] == ':' {
		return errInvalidParameter.With("The value " + namespace + " for parameter Namespace is invalid. It must not be Holdfast, or begin with AWS/, Holdfast/ or a colon.")
	}
	return checkName("Namespace", namespace)
}

// checkName checks the characters of a namespace, a metric name, or the name or value of a dimension.
func checkName(parameter, name string) error {
	switch {
	case strings.ContainsFunc(name, func(r rune) bool { return r < ' ' || r > '~' }):
		return invalidParameter(parameter, "must contain only ASCII characters, and no control characters")
	case strings.TrimSpace(name) == "":
		return invalidParameter(parameter, "must contain at least one non-whitespace character")
	}
	return nil
}

func (d datum) checkMetric(account string) error {
	size := len(account) + len(d.metric.Namespace) + len(d.metric.Name)
	for i, dimension := range d.metric.Dimensions {
		name := d.in.Name(awsshape.ItemName("Dimensions", i))
		switch err := cmp.Or(checkName(name+".Name", dimension.Name), checkName(name+".Value", dimension.Value)); {
		case err != nil:
			return err
		case dimension.Name[0] == ':':
			return invalidParameter(name+".Name", "must not begin with a colon")
		case slices.ContainsFunc(d.metric.Dimensions[:i], func(other metricdata.Dimension) bool { return other.Name == dimension.Name }):
			return invalidParameter(name+".Name", "must not repeat the name of another dimension")
		}
		size += len(dimension.Name) + len(dimension.Value)
	}
	if size > metricstore.MaxCustomNameBytes {
		return invalidParameter(d.in.Name("Dimensions"),
			fmt.Sprintf("must not exceed %d bytes together with the account ID, namespace and metric name", metricstore.MaxCustomNameBytes))
	}
	return checkName(d.in.Name("MetricName"), d.metric.Name)
}

func (d datum) checkOptions(now clustertime.Time) error {
	switch age := time.UnixMilli(int64(now)).Sub(d.timestamp); {
	case !slices.Contains(units, d.unit):
		return invalidParameter(d.in.Name("Unit"), "must be a value in the set ["+strings.Join(units, ", ")+"]")
	case d.resolution > 1 && d.resolution != 60:
		return invalidParameter(d.in.Name("StorageResolution"), "must be a value in the set [1, 60]")
	case d.in.Has("Timestamp") && age > maxAge:
		return invalidParameter(d.in.Name("Timestamp"), "must specify a time within the past two weeks")
	case age < -maxAhead:
		return invalidParameter(d.in.Name("Timestamp"), "must specify a time no more than two hours in the future")
	}
	return nil
}

func (d datum) checkValues() error {
	in, set := d.in, d.statistics
	hasValue, hasValues, hasSet := in.Has("Value"), len(d.values) > 0, in.Has("StatisticValues")
	exclusive := func(other string) error {
		return errInvalidCombination.With("The parameters " + in.Name("Value") + " and " + in.Name(other) + " are mutually exclusive and you have specified both.")
	}
	switch {
	case hasValue && hasValues:
		return exclusive("Values")
	case hasValue && hasSet:
		return exclusive("StatisticValues")
	case !hasValue && !hasValues && !hasSet:
		return errInvalidCombination.With("At least one of the parameters " + in.Name("Value") + ", " + in.Name("Values") + " and " + in.Name("StatisticValues") + " must be specified.")
	case len(d.values) > maxValues:
		return errInvalidParameter.With(fmt.Sprintf("The collection %s must not have a size greater than %d.", in.Name("Values"), maxValues))
	case len(d.counts) > 0 && len(d.counts) != len(d.values):
		return errInvalidParameter.With("The parameters " + in.Name("Values") + " and " + in.Name("Counts") + " must be of the same size.")
	case hasSet && set.Count <= 0:
		return invalidParameter(in.Name("StatisticValues.SampleCount"), "must be greater than 0")
	case set.Max < set.Min:
		return invalidParameter(in.Name("StatisticValues.Maximum"), "must not be less than "+in.Name("StatisticValues.Minimum"))
	}
	return cmp.Or(
		d.checkNumbers("Value", -maxMagnitude, d.value), d.checkNumbers("Values", -maxMagnitude, d.values...), d.checkNumbers("Counts", 0, d.counts...),
		d.checkNumbers("StatisticValues", -maxMagnitude, set.Count, set.Sum, set.Min, set.Max),
	)
}

// checkNumbers rejects NaN and numbers out of range, so that no sum in the history can overflow.
func (d datum) checkNumbers(member string, lowest float64, numbers ...float64) error {
	for _, f := range numbers {
		if math.IsNaN(f) || f < lowest || f > maxMagnitude {
			return errInvalidParameter.With(fmt.Sprintf("The value %s for parameter %s is invalid.", awsscalar.AppendFloat(nil, f), d.in.Name(member)))
		}
	}
	return nil
}

// summary merges the datum's values into one statistic set. AWS accepts Values together with StatisticValues.
func (d datum) summary() metricdata.Datum {
	s, values := d.statistics, d.values
	s.Metric, s.Unit = d.metric.Sorted(), d.unit
	if !d.timestamp.IsZero() {
		s.At = clustertime.Time(d.timestamp.UnixMilli())
	}
	if d.in.Has("Value") {
		values = []float64{d.value}
	}
	for i, value := range values {
		count := 1.0
		if len(d.counts) > 0 {
			count = d.counts[i]
		}
		if s.Count == 0 {
			s.Min, s.Max = value, value
		}
		if count > 0 {
			s.Count, s.Sum, s.Min, s.Max = s.Count+count, s.Sum+value*count, min(s.Min, value), max(s.Max, value)
		}
	}
	return s
}

// conditionKey returns the value of cloudwatch:namespace, the condition key that policies use to limit PutMetricData.
func conditionKey(r *awsapi.Request, key string) (value string) {
	if key == "cloudwatch:namespace" && r.Action.Name == "PutMetricData" {
		value, _ = r.In.Text("Namespace")
	}
	return value
}
