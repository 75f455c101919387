package cloudwatchadmin

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/trouble"
)

func statOf(namespace, name, dimension, value string) metricdata.MetricStat {
	dimensions := []metricdata.Dimension{{Name: dimension, Value: value}}
	return metricdata.MetricStat{Metric: metricdata.Metric{Namespace: namespace, Name: name, Dimensions: dimensions}, Period: 60, Stat: "Maximum"}
}

func TestReadingsOfFindings(t *testing.T) {
	finding := func(kind string, severity trouble.Severity, of trouble.SubjectType, account, name string) []trouble.Finding {
		return []trouble.Finding{{Kind: kind, Severity: severity, Subject: trouble.Subject{Type: of, Account: account, Name: name}}}
	}
	poison := finding("poison", trouble.Warning, trouble.QueueSubject, "1", "q")
	const none = "1/critical=0 1/warning=0 2/critical=0"
	for name, tt := range map[string]struct {
		findings              []trouble.Finding
		incomplete, newLeader bool
		want                  string
	}{
		"no findings":       {want: none},
		"queue":             {findings: slices.Repeat(poison, 2), want: "1/critical=0 1/warning=2 2/critical=0"},
		"other account":     {findings: finding("lost", trouble.Critical, trouble.QueueSubject, "2", "q"), want: "1/critical=0 1/warning=0 2/critical=1"},
		"node":              {findings: finding("sends-held", trouble.Critical, trouble.NodeSubject, "", "n2"), want: "1/critical=1 1/warning=0 2/critical=0"},
		"alarm in ALARM":    {findings: finding("alarm", trouble.Warning, AlarmSubject, "1", "a"), want: none},
		"broken alarm":      {findings: finding("alarm-metric-unknown", trouble.Warning, AlarmSubject, "1", "a"), want: none},
		"lost notification": {findings: finding("deliveries-lost", trouble.Critical, trouble.TopicSubject, "1", "pager"), want: none},
		"other topic":       {findings: finding("deliveries-lost", trouble.Critical, trouble.TopicSubject, "1", "t"), want: "1/critical=1 1/warning=0 2/critical=0"},
		"silent member":     {findings: poison, incomplete: true, want: "1/warning=1"},
		"new leader":        {newLeader: true, want: "1/critical=0 2/critical=0"},
		"found again":       {findings: poison, newLeader: true, want: "1/critical=0 1/warning=1 2/critical=0"},
	} {
		alarm := func(account, severity string, state cloudwatch.StateValue) *cloudwatch.Alarm {
			return &cloudwatch.Alarm{Key: cloudwatch.Key{Account: account}, Status: cloudwatch.Status{Value: state}, Config: cloudwatch.Config{
				Stat: statOf("Holdfast", "Findings", "Severity", severity), OKActions: []string{"arn:aws:sns:r:" + account + ":pager"},
			}}
		}
		sample := findingsSample{findings: tt.findings, complete: !tt.incomplete, newLeader: tt.newLeader, clusterAccount: "1"}
		var got []string
		for _, r := range sample.readings([]*cloudwatch.Alarm{
			alarm("1", "critical", cloudwatch.StateOK), alarm("1", "warning", cloudwatch.StateAlarm), alarm("1", "warning", cloudwatch.StateOK),
			alarm("2", "critical", cloudwatch.StateOK), alarm("2", "fatal", cloudwatch.StateOK),
		}) {
			got = append(got, fmt.Sprintf("%s/%s=%d", r.Account, r.Dimensions[0], r.Values[0]))
		}
		if slices.Sort(got); strings.Join(got, " ") != tt.want {
			t.Errorf("%s: got %v, want %s", name, got, tt.want)
		}
	}
}

func TestConditionText(t *testing.T) {
	stat := statOf("AWS/SQS", "M", "QueueName", "q")
	slow := stat
	slow.Period, slow.Unit = 300, "Count"
	math := func(label string) []metricdata.Query {
		return []metricdata.Query{{ID: "m", MetricStat: &slow}, {ID: "e", Expression: "m*2", Label: label, ReturnData: true}}
	}
	for want, c := range map[string]cloudwatch.Config{
		"Maximum of AWS/SQS M (QueueName=q) is above 0.5 for 1 minute":                         {Stat: stat, EvaluationPeriods: 1},
		"Maximum of AWS/SQS M (QueueName=q, in Count) is above 0.5 for 3 periods of 5 minutes": {Stat: slow, EvaluationPeriods: 3, DatapointsToAlarm: 3},
		"m*2 is above 0.5 for 2 of 3 periods of 5 minutes":                                     {Metrics: math(""), EvaluationPeriods: 3, DatapointsToAlarm: 2},
		strings.Repeat("é", maxWatchedText) + "… is above 0.5 for 5 minutes":                   {Metrics: math(strings.Repeat("é", 999)), EvaluationPeriods: 1},
	} {
		c.Comparison, c.Threshold = cloudwatch.GreaterThan, 0.5
		if got := conditionText(&c); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
