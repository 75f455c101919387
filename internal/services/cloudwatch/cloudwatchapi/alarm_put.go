package cloudwatchapi

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
	"holdfast.internal/sns"
)

// Maximum lengths, in characters.
const (
	maxAlarmName   = 255
	maxDescription = 1024
	maxARN         = 1024
)

// An evaluation window must fit into the metric history, which keeps one-minute periods for 3 hours and five-minute
// periods for a day. All values are in seconds.
const (
	finePeriod, maxFineWindow     = 60, 3 * 60 * 60
	coarsePeriod, maxCoarseWindow = 5 * 60, 24 * 60 * 60
)

// singleMetricMembers are the request members that define a single-metric alarm, as an alternative to Metrics.
var singleMetricMembers = []string{"Namespace", "MetricName", "Dimensions", "Statistic", "Period", "Unit"}

var (
	comparisons = []string{
		string(cloudwatch.GreaterThanOrEqual), string(cloudwatch.GreaterThan), string(cloudwatch.LessThan), string(cloudwatch.LessThanOrEqual),
	}
	anomalyComparisons = []string{"LessThanLowerOrGreaterThanUpperThreshold", "LessThanLowerThreshold", "GreaterThanUpperThreshold"}
	treatments         = []string{
		string(cloudwatch.TreatAsBreaching), string(cloudwatch.TreatAsNotBreaching), string(cloudwatch.TreatAsIgnore), string(cloudwatch.TreatAsMissing),
	}
)

func putMetricAlarm(r *awsapi.Request) error {
	c, err := readAlarm(inputOf(r))
	if err != nil {
		return err
	}
	if _, err := topicsOf(r, &c.Config); err != nil {
		return err
	}
	if err := checkAccounts(r, c.Config.Metrics); err != nil {
		return err
	}
	compiled, _ := metricquery.CompileAlarm(c.Config.Queries()) // readAlarm has validated them
	if err := r.RequireVersion(compiled.Since()); err != nil {
		return err
	}
	c.Account = r.Caller.Account
	_, err = awsapi.Do[any](r, c)
	return err
}

// readAlarm parses a PutMetricAlarm request, with all checks that need no caller or cluster. It leaves Account empty.
func readAlarm(in awsshape.Input) (cloudwatch.PutAlarm, error) {
	in.Unsupported("ExtendedStatistic", "EvaluateLowSampleCountPercentile", "ThresholdMetricId", "EvaluationCriteria",
		"EvaluationInterval", "EvaluationWindow", "WarmUpConfiguration", "ActionConfiguration")
	in.Require("AlarmName", "EvaluationPeriods", "Threshold", "ComparisonOperator")
	c := cloudwatch.PutAlarm{Key: cloudwatch.Key{Name: readAlarmName(in)}, Config: readConfig(in), Tags: in.Tags(), Reason: "Unchecked: Initial alarm creation"}
	if err := in.Err(); err != nil {
		return c, err
	}
	if strings.ContainsFunc(c.Name, func(c rune) bool { return c < ' ' || c == 0x7f }) {
		return c, errValidation.With("The parameter AlarmName must not contain ASCII control characters.")
	}
	return c, cmp.Or(checkConfig(&c.Config), checkAlarmQueries(in, &c.Config), checkActions(&c.Config), awsshape.CheckTags(c.Tags, errInvalidParameter))
}

func readAlarmName(in awsshape.Input) string { return in.Text("AlarmName", 1, maxAlarmName) }

func readConfig(in awsshape.Input) cloudwatch.Config {
	c := readActions(in)
	c.Description = in.Text("AlarmDescription", 0, maxDescription)
	c.ActionsEnabled = in.Bool("ActionsEnabled", true)
	c.Stat, c.Metrics = readStat(in), readQueries(in, "Metrics")
	if len(c.Metrics) == 0 {
		in.Require("Namespace", "MetricName", "Statistic", "Period")
	}
	c.EvaluationPeriods = in.Positive("EvaluationPeriods", math.MaxInt32)
	c.DatapointsToAlarm = in.Positive("DatapointsToAlarm", math.MaxInt32)
	c.Threshold = in.Float("Threshold")
	c.Comparison = cloudwatch.Comparison(in.Enum("ComparisonOperator", slices.Concat(comparisons, anomalyComparisons)...))
	c.TreatMissingData = cloudwatch.MissingData(in.Enum("TreatMissingData", treatments...))
	return c
}

// readActions returns a Config in which only the action lists are set.
func readActions(in awsshape.Input) cloudwatch.Config {
	read := func(member string) []string { return in.Texts(member, cloudwatch.MaxActions, 1, maxARN) }
	return cloudwatch.Config{OKActions: read("OKActions"), AlarmActions: read("AlarmActions"), InsufficientDataActions: read("InsufficientDataActions")}
}

// readStat reads the request members listed in singleMetricMembers.
func readStat(in awsshape.Input) metricdata.MetricStat {
	return metricdata.MetricStat{
		Metric: readMetric(in), Period: in.Positive("Period", math.MaxInt32),
		Stat: in.Enum("Statistic", metricquery.Statistics...), Unit: in.Enum("Unit", units...),
	}
}

func checkConfig(c *cloudwatch.Config) error {
	switch {
	case slices.Contains(anomalyComparisons, string(c.Comparison)):
		return errValidation.With("Holdfast does not support anomaly detection, and so not the ComparisonOperator " + string(c.Comparison) + ".")
	case math.IsNaN(c.Threshold) || math.IsInf(c.Threshold, 0):
		return errValidation.With("The parameter Threshold must be a finite number.")
	case c.DatapointsToAlarm > c.EvaluationPeriods:
		return errValidation.With("The parameter DatapointsToAlarm must be less than or equal to EvaluationPeriods.")
	case len(c.Metrics) == 0 && c.Stat.Period%finePeriod != 0 && !slices.Contains([]int{10, 20, 30}, c.Stat.Period):
		return errValidation.With("The parameter Period must be 10, 20, 30 or a multiple of 60.")
	case c.Size() > cloudwatch.MaxConfigSize:
		return errValidation.With(fmt.Sprintf("The configuration of an alarm must not exceed %d bytes.", cloudwatch.MaxConfigSize))
	}
	return nil
}

// checkAlarmQueries rejects an alarm that the evaluator could not evaluate.
func checkAlarmQueries(in awsshape.Input, c *cloudwatch.Config) error {
	for _, member := range singleMetricMembers {
		if len(c.Metrics) > 0 && in.Has(member) && (member != "Dimensions" || len(c.Stat.Metric.Dimensions) > 0) {
			return errValidation.With("The parameters Metrics and " + member + " are mutually exclusive.")
		}
	}
	compiled, err := metricquery.CompileAlarm(c.Queries())
	if err != nil {
		return queryError(err)
	}
	switch period := max(compiled.Period(), finePeriod); {
	case c.EvaluationPeriods > maxCoarseWindow/period:
		return errValidation.With(fmt.Sprintf("Metrics cannot be checked across more than a day (EvaluationPeriods * Period must be <= %d).", maxCoarseWindow))
	case c.EvaluationPeriods > maxFineWindow/period && period%coarsePeriod != 0:
		return errValidation.With(fmt.Sprintf("EvaluationPeriods * Period must be <= %d unless Period is a multiple of %d. A Period below %d counts as %[3]d.",
			maxFineWindow, coarsePeriod, finePeriod))
	}
	return nil
}

func checkActions(c *cloudwatch.Config) error {
	for _, action := range c.AllActions() {
		switch a, isARN := arns.Parse(action); {
		case isARN && a.Service != "sns":
			return errValidation.With("Holdfast does not support the action " + action +
				". An action must be an SNS topic. To invoke a function, subscribe it to the topic.")
		case !isARN || sns.ValidateTopicName(a.Resource, sns.IsFIFO(a.Resource)) != nil:
			return errValidation.With("The action " + action + " is not the ARN of an SNS topic.")
		}
	}
	return nil
}

// topicsOf returns the topics of validated actions. They must belong to the caller but, as in AWS, need not exist yet.
func topicsOf(r *awsapi.Request, c *cloudwatch.Config) (topics []sns.TopicKey, _ error) {
	for _, action := range c.AllActions() {
		a, _ := arns.Parse(action)
		if a.Region != r.Settings.Region || a.Account != r.Caller.Account {
			return nil, errValidation.With(fmt.Sprintf("The topic %s must be in the alarm's region %s and account %s.", action, r.Settings.Region, r.Caller.Account))
		}
		topics = append(topics, sns.TopicKey{Account: a.Account, Name: a.Resource})
	}
	return topics, nil
}

// CheckAlarm validates a PutMetricAlarm request in JSON, as far as that is possible without a cluster.
func CheckAlarm(request []byte) error {
	members, err := new(awsjson.Document).Parse(request)
	if err != nil {
		return awsapi.Malformed(err)
	}
	_, err = readAlarm(awsshape.Read(members, errValidation))
	return err
}
