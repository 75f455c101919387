package console

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

var (
	alarmActionMembers  = []string{"AlarmActions", "OKActions", "InsufficientDataActions"}
	singleMetricMembers = []string{"Namespace", "MetricName", "Dimensions", "Statistic", "Period", "Unit"}

	// topicsMember is a list of topic ARNs. The field has names or ARNs, separated by commas or spaces.
	topicsMember = &memberType{
		show: func(a *api, topics any) string {
			return strings.ReplaceAll(strings.Join(memberAs[[]string](topics), ", "), a.TopicARN(""), "")
		},
		parse: func(a *api, text string, _ any) (any, error) {
			topics := strings.Fields(strings.ReplaceAll(text, ",", " "))
			for i, topic := range topics {
				topics[i] = a.destinationARN("topic", topic)
			}
			return topics, nil
		},
	}
	dimensionsMember = &memberType{
		show:  func(_ *api, dimensions any) string { return strings.Join(dimensionLines(dimensions), "\n") },
		parse: parseDimensions,
	}
)

func (a *api) cloudWatch(ctx context.Context, action string, in, out any) error {
	if err := a.JSON(ctx, "GraniteServiceVersion20100801."+action, in, out); err != nil {
		return a.routeError(err)
	}
	return nil
}

// describeAlarm returns a reader for the members of an alarm that PutMetricAlarm takes.
func describeAlarm(name string) objectReader {
	return func(ctx context.Context, a *api) (awsObject, error) {
		var found struct{ MetricAlarms []awsObject }
		if err := a.cloudWatch(ctx, "DescribeAlarms", awsObject{"AlarmNames": []string{name}}, &found); err != nil {
			return nil, err
		}
		if len(found.MetricAlarms) == 0 {
			return nil, refusef(http.StatusNotFound, "the alarm does not exist")
		}
		maps.DeleteFunc(found.MetricAlarms[0], func(member string, _ any) bool {
			return strings.HasPrefix(member, "State") || member == "AlarmArn" || member == "AlarmConfigurationUpdatedTimestamp"
		})
		return found.MetricAlarms[0], nil
	}
}

// putAlarm saves an alarm. An error about a topic names only its ARN, so putAlarm looks for the field that has it.
func (f *resourceForm) putAlarm(ctx context.Context, a *api, alarm awsObject) error {
	if f.value("Metrics") != "" && alarm["Metrics"] != nil {
		maps.DeleteFunc(alarm, func(member string, _ any) bool { return slices.Contains(singleMetricMembers, member) })
	}
	err := a.cloudWatch(ctx, "PutMetricAlarm", alarm, nil)
	words := strings.Fields(strings.ReplaceAll(fmt.Sprint(err)+" ", ". ", " "))
	for _, name := range alarmActionMembers {
		if slices.ContainsFunc(memberAs[[]string](alarm[name]), func(arn string) bool { return slices.Contains(words, arn) }) {
			return f.blame(name, err)
		}
	}
	return err
}

// alarmIdentity returns an alarm's values without the defaults that the API fills in.
func alarmIdentity(a *api, alarm awsObject, groups []fieldGroup) map[string]string {
	values, queries := alarm.fieldValues(a, groups), memberAs[[]awsObject](alarm["Metrics"])
	for _, q := range queries {
		if q["ReturnData"] == true {
			delete(q, "ReturnData")
		}
		maps.DeleteFunc(values, func(name, _ string) bool { return slices.Contains(singleMetricMembers, name) })
	}
	values["Metrics"] = strings.ReplaceAll(fmt.Sprint(queries), "Dimensions:[] ", "")
	return values
}

// invalidNames describes the dimensions of an alarm that no queue or topic can have. The API accepts any value.
func invalidNames(alarm awsObject) (problems []string) {
	type metric struct {
		Namespace  string
		Dimensions []metricdata.Dimension
	}
	var metrics []metric
	for _, query := range memberAs[[]struct{ MetricStat struct{ Metric metric } }](alarm["Metrics"]) {
		metrics = append(metrics, query.MetricStat.Metric)
	}
	if metrics == nil {
		metrics = []metric{memberAs[metric](alarm)}
	}
	for _, m := range metrics {
		for _, d := range m.Dimensions {
			switch {
			case m.Namespace == "AWS/SQS" && d.Name == "QueueName" && !sqs.ValidQueueName(d.Value):
				problems = append(problems, fmt.Sprintf("%.200q is not a valid queue name", d.Value))
			case m.Namespace == "AWS/SNS" && d.Name == "TopicName" && sns.ValidateTopicName(d.Value, sns.IsFIFO(d.Value)) != nil:
				problems = append(problems, fmt.Sprintf("%.200q is not a valid topic name", d.Value))
			}
		}
	}
	return problems
}

func dimensionLines(dimensions any) (lines []string) {
	for _, dimension := range memberAs[[]metricdata.Dimension](dimensions) {
		lines = append(lines, dimension.Name+"="+dimension.Value)
	}
	return lines
}

func parseDimensions(a *api, text string, before any) (any, error) {
	old, oldLines, dimensions := memberAs[[]any](before), dimensionLines(before), []any{}
	for line := range strings.SplitSeq(text, "\n") {
		// An untouched line is not parsed, because a name may contain "=" and a value may end in a space.
		kept := slices.Index(oldLines, line)
		switch name, value, ok := strings.Cut(line, "="); {
		case kept >= 0:
			dimensions = append(dimensions, old[kept])
		case ok:
			name, value = strings.TrimSpace(name), strings.TrimSpace(value)
			if queue, isURL := a.queueAt(value); isURL && name == "QueueName" {
				if queue.Account != a.Account {
					return nil, errors.New("an alarm can watch only the queues of its own account")
				}
				value = queue.Name
			}
			dimensions = append(dimensions, awsObject{"Name": name, "Value": value})
		case strings.TrimSpace(line) != "":
			return nil, errors.New("write each dimension as NAME=VALUE on its own line")
		}
	}
	return dimensions, nil
}
