package alarmtext

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/pure/clustertime"
)

// maxSubject is the maximum length of an SNS subject, in characters.
const maxSubject = 100

// Notification returns the SNS message that announces an alarm's change from its current status to next.
func Notification(scope arns.Scope, a *cloudwatch.Alarm, next cloudwatch.Status, now clustertime.Time) cloudwatch.Notification {
	region := cmp.Or(regionNames[scope.Region], scope.Region)
	return cloudwatch.Notification{
		Subject: subject(next.Value, a.Name, region),
		Message: encode(message{
			AlarmName:                          a.Name,
			AlarmDescription:                   nullIfEmpty(a.Description),
			AWSAccountID:                       a.Account,
			AlarmConfigurationUpdatedTimestamp: Timestamp(a.ConfigUpdated),
			NewStateValue:                      next.Value,
			NewStateReason:                     next.Reason,
			StateChangeTime:                    Timestamp(now),
			Region:                             region,
			AlarmArn:                           a.ARN(scope),
			OldStateValue:                      a.Status.Value,
			OKActions:                          append([]string{}, a.OKActions...),
			AlarmActions:                       append([]string{}, a.AlarmActions...),
			InsufficientDataActions:            append([]string{}, a.InsufficientDataActions...),
			Trigger:                            newTrigger(&a.Config),
		}),
	}
}

// subject builds the SNS subject. It truncates the alarm name to fit and replaces forbidden characters with spaces.
func subject(state cloudwatch.StateValue, name, region string) string {
	const ellipsis = "..."
	prefix, suffix := string(state)+`: "`, `" in `+region
	name = strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Noncharacter_Code_Point) {
			return ' '
		}
		return r
	}, name)
	if space, runes := maxSubject-utf8.RuneCountInString(prefix+suffix), []rune(name); len(runes) > space {
		name = string(runes[:space-len(ellipsis)]) + ellipsis
	}
	return prefix + name + suffix
}

// message is the JSON body of a notification. It and its nested types list the same members as AWS, in the same order.
type message struct {
	AlarmName                          string
	AlarmDescription                   *string
	AWSAccountID                       string `json:"AWSAccountId"`
	AlarmConfigurationUpdatedTimestamp string
	NewStateValue                      cloudwatch.StateValue
	NewStateReason                     string
	StateChangeTime                    string
	Region                             string
	AlarmArn                           string
	OldStateValue                      cloudwatch.StateValue
	ActionExecutedAfterMuteWindow      bool
	OKActions                          []string
	AlarmActions                       []string
	InsufficientDataActions            []string
	Trigger                            trigger
}

type trigger struct {
	*singleMetric                    // nil for metric math
	Period                           int
	EvaluationPeriods                int
	DatapointsToAlarm                int `json:",omitempty"`
	ComparisonOperator               cloudwatch.Comparison
	Threshold                        double
	TreatMissingData                 cloudwatch.MissingData
	EvaluateLowSampleCountPercentile string
	Metrics                          []query `json:",omitempty"`
}

type singleMetric struct {
	MetricName, Namespace    string
	StatisticType, Statistic string
	Unit                     *string
	Dimensions               []dimension
}

type dimension struct {
	Value string `json:"value"`
	Name  string `json:"name"`
}

type query struct {
	Expression string      `json:",omitempty"`
	ID         string      `json:"Id"`
	Label      string      `json:",omitempty"`
	MetricStat *metricStat `json:",omitempty"`
	ReturnData bool
}

type metricStat struct {
	Metric metric
	Period int
	Stat   string
	Unit   string `json:",omitempty"`
}

type metric struct {
	Dimensions            []dimension
	MetricName, Namespace string
}

func newTrigger(c *cloudwatch.Config) trigger {
	t := trigger{
		Period: period(c), EvaluationPeriods: c.EvaluationPeriods, DatapointsToAlarm: c.DatapointsToAlarm,
		ComparisonOperator: c.Comparison, Threshold: double(c.Threshold), TreatMissingData: c.TreatMissingData,
	}
	if s := c.Stat; len(c.Metrics) == 0 {
		t.singleMetric = &singleMetric{
			MetricName: s.Metric.Name, Namespace: s.Metric.Namespace,
			StatisticType: "Statistic", Statistic: strings.ToUpper(strings.Replace(s.Stat, "SampleCount", "Sample_Count", 1)),
			Unit: nullIfEmpty(s.Unit), Dimensions: dimensions(s.Metric),
		}
	}
	for _, q := range c.Metrics {
		item := query{Expression: q.Expression, ID: q.ID, Label: q.Label, ReturnData: q.ReturnData}
		if s := q.MetricStat; s != nil {
			item.MetricStat = &metricStat{metric{dimensions(s.Metric), s.Metric.Name, s.Metric.Namespace}, s.Period, s.Stat, s.Unit}
		}
		t.Metrics = append(t.Metrics, item)
	}
	return t
}

// period returns an alarm's period in seconds, which all of its metrics share.
func period(c *cloudwatch.Config) (seconds int) {
	for _, q := range c.Queries() {
		if q.MetricStat != nil {
			return q.MetricStat.Period
		}
		seconds = cmp.Or(seconds, q.Period)
	}
	return seconds
}

func dimensions(m metricdata.Metric) []dimension {
	list := []dimension{}
	for _, d := range m.Sorted().Dimensions {
		list = append(list, dimension{Value: d.Value, Name: d.Name})
	}
	return list
}

func nullIfEmpty(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}
