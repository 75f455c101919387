package resources

import (
	"cmp"
	"slices"
	"strings"
)

// alarm is a CloudWatch metric alarm. resource.attributes is unused, because the values depend on the cluster's ARNs.
type alarm struct {
	resource
	name     string
	settings alarmSettings // an action is an ARN, or the name of a declared topic
	tags     map[string]string
}

// alarmSettings are the members of PutMetricAlarm that a file can declare.
type alarmSettings struct {
	AlarmDescription        string   `json:",omitzero"`
	ActionsEnabled          *bool    `json:",omitzero"`
	AlarmActions            []string `json:",omitempty"`
	OKActions               []string `json:",omitempty"`
	InsufficientDataActions []string `json:",omitempty"`

	Namespace  string        `json:",omitzero"`
	MetricName string        `json:",omitzero"`
	Dimensions []dimension   `json:",omitempty"`
	Statistic  string        `json:",omitzero"`
	Period     *int          `json:",omitzero"`
	Unit       string        `json:",omitzero"`
	Metrics    []metricQuery `json:",omitempty"`

	EvaluationPeriods  *int     `json:",omitzero"`
	DatapointsToAlarm  *int     `json:",omitzero"`
	Threshold          *float64 `json:",omitzero"`
	ComparisonOperator string   `json:",omitzero"`
	TreatMissingData   string   `json:",omitzero"`
}

type dimension struct{ Name, Value string }

type metricQuery struct {
	Id         string      //nolint:revive // the key in the file and in the API
	MetricStat *metricStat `json:",omitzero"`
	Expression string      `json:",omitzero"`
	Label      string      `json:",omitzero"`
	ReturnData *bool       `json:",omitzero"`
	Period     *int        `json:",omitzero"`
}

type metricStat struct {
	Metric struct {
		Namespace, MetricName string
		Dimensions            []dimension `json:",omitempty"`
	}
	Period int
	Stat   string
	Unit   string `json:",omitzero"`
}

// alarmRequest is the input of PutMetricAlarm.
type alarmRequest struct {
	AlarmName string
	alarmSettings
	Tags []tag `json:",omitempty"`
}

// request returns the alarm with an ARN in place of each topic name.
func (al *alarm) request(topicARN func(name string) string) alarmRequest {
	r := alarmRequest{AlarmName: al.name, alarmSettings: al.settings, Tags: tagList(al.tags)}
	for _, actions := range []*[]string{&r.AlarmActions, &r.OKActions, &r.InsufficientDataActions} {
		*actions = slices.Clone(*actions)
		for i, action := range *actions {
			if isTopicName(action) {
				(*actions)[i] = topicARN(action)
			}
		}
	}
	return r
}

func isTopicName(action string) bool { return !strings.HasPrefix(action, "arn:") }

func (s alarmSettings) actions() []string {
	return slices.Concat(s.AlarmActions, s.OKActions, s.InsufficientDataActions)
}

// attributes returns the members that are set, for comparison.
func (s alarmSettings) attributes() map[string]string {
	s.Metrics = slices.Clone(s.Metrics)
	for i, q := range s.Metrics {
		s.Metrics[i].ReturnData = cmp.Or(q.ReturnData, new(true))
	}
	return memberTexts(s)
}
