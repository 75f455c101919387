package console

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/metricdata"
)

// alarmDefinition holds the members of a PutMetricAlarm request. They stay JSON, so that an edit keeps those that the
// form does not show.
type alarmDefinition map[string]json.RawMessage

var (
	alarmActionMembers  = []string{"AlarmActions", "OKActions", "InsufficientDataActions"}
	singleMetricMembers = []string{"Namespace", "MetricName", "Dimensions", "Statistic", "Period", "Unit"}
)

func (a *api) cloudWatch(ctx context.Context, action string, in, out any) error {
	if err := a.JSON(ctx, "GraniteServiceVersion20100801."+action, in, out); err != nil {
		return a.routeError(err)
	}
	return nil
}

func (a *api) alarmDefinition(ctx context.Context, name string) (alarmDefinition, error) {
	var found struct{ MetricAlarms []alarmDefinition }
	if err := a.cloudWatch(ctx, "DescribeAlarms", map[string]any{"AlarmNames": []string{name}}, &found); err != nil {
		return nil, err
	}
	if len(found.MetricAlarms) == 0 {
		return nil, refusef(http.StatusNotFound, "the alarm does not exist")
	}
	d := found.MetricAlarms[0]
	for member := range d {
		if strings.HasPrefix(member, "State") || member == "AlarmArn" || member == "AlarmConfigurationUpdatedTimestamp" {
			delete(d, member)
		}
	}
	return d, nil
}

// alarmMember returns a member of d, or the zero value if it is absent.
func alarmMember[T any](d alarmDefinition, name string) (value T) {
	_ = json.Unmarshal(d[name], &value)
	return value
}

func (d alarmDefinition) set(name string, value any) { d[name], _ = json.Marshal(value) } // the callers pass plain data

func (d alarmDefinition) hasMath() bool { return d["Metrics"] != nil }

// values returns the definition as the values of the alarm form.
func (d alarmDefinition) values(a *api) map[string]string {
	values := map[string]string{"TreatMissingData": "missing"}
	for name, value := range d {
		if values[name] = string(value); strings.HasPrefix(values[name], `"`) {
			values[name] = alarmMember[string](d, name)
		}
	}
	var lines []string
	for _, dimension := range alarmMember[[]metricdata.Dimension](d, "Dimensions") {
		lines = append(lines, dimension.Name+"="+dimension.Value)
	}
	values["Dimensions"] = strings.Join(lines, "\n")
	for _, name := range alarmActionMembers {
		values[name] = strings.ReplaceAll(strings.Join(alarmMember[[]string](d, name), ", "), a.TopicARN(""), "")
	}
	return values
}

// normalized is like values, without the defaults that the API fills in.
func (d alarmDefinition) normalized(a *api) map[string]string {
	values, queries := d.values(a), alarmMember[[]map[string]any](d, "Metrics")
	for _, q := range queries {
		if q["ReturnData"] == true {
			delete(q, "ReturnData")
		}
	}
	values["Metrics"] = strings.ReplaceAll(fmt.Sprint(queries), "Dimensions:[] ", "")
	values["Threshold"] = fmt.Sprint(alarmMember[float64](d, "Threshold"))
	delete(values, "ActionsEnabled")
	return values
}

// overlay writes the form's values for the given fields into d. An empty value removes the member.
func (d alarmDefinition) overlay(a *api, f *resourceForm, fields map[string]string) (err error) {
	for name, value := range fields {
		switch {
		case name == "Account":
		case strings.TrimSpace(value) == "":
			delete(d, name)
		case slices.Contains([]string{"Period", "Threshold", "EvaluationPeriods", "DatapointsToAlarm"}, name):
			var n json.Number
			n, err = f.numberOf(name)
			d.set(name, n)
		case slices.Contains(alarmActionMembers, name):
			d.set(name, a.topicARNsIn(value))
		case name == "Dimensions":
			err = d.setDimensions(f, value)
		case name == "Metrics":
			if d[name] = json.RawMessage(value); len(alarmMember[[]map[string]any](d, name)) == 0 {
				err = f.reject(name, "the queries must be a JSON array of objects")
			}
		default:
			d.set(name, value)
		}
		if err != nil {
			return err
		}
	}
	if fields["Metrics"] != "" {
		for _, name := range singleMetricMembers {
			delete(d, name)
		}
	}
	return nil
}

func (d alarmDefinition) setDimensions(f *resourceForm, text string) error {
	before, after := alarmMember[[]metricdata.Dimension](d, "Dimensions"), []metricdata.Dimension{}
	for line := range strings.SplitSeq(text, "\n") {
		// An untouched line is not parsed, because a name may contain "=" and a value may end in a space.
		kept := slices.IndexFunc(before, func(old metricdata.Dimension) bool { return old.Name+"="+old.Value == line })
		switch name, value, ok := strings.Cut(line, "="); {
		case kept >= 0:
			after = append(after, before[kept])
		case ok:
			after = append(after, metricdata.Dimension{Name: strings.TrimSpace(name), Value: strings.TrimSpace(value)})
		case strings.TrimSpace(line) != "":
			return f.reject("Dimensions", "write each dimension as NAME=VALUE on its own line")
		}
	}
	d.set("Dimensions", after)
	return nil
}

// topicARNsIn converts a list of topic names or ARNs, separated by commas or spaces.
func (a *api) topicARNsIn(list string) []string {
	topics := strings.Fields(strings.ReplaceAll(list, ",", " "))
	for i, topic := range topics {
		if !strings.HasPrefix(topic, "arn:") {
			topics[i] = a.TopicARN(topic)
		}
	}
	return topics
}

// put saves the alarm. An error about a topic names only its ARN, so put looks for the field that has it.
func (d alarmDefinition) put(ctx context.Context, a *api, f *resourceForm) error {
	err := a.cloudWatch(ctx, "PutMetricAlarm", d, nil)
	if err == nil {
		return nil
	}
	words := strings.Fields(strings.ReplaceAll(err.Error()+" ", ". ", " "))
	for _, name := range alarmActionMembers {
		if slices.ContainsFunc(alarmMember[[]string](d, name), func(arn string) bool { return slices.Contains(words, arn) }) {
			return f.blame(name, err)
		}
	}
	return err
}
