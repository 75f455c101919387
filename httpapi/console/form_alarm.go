package console

import (
	"cmp"
	"maps"
	"slices"

	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchadmin"
	"holdfast.internal/trouble"
)

const secondsPerDay = 24 * 60 * 60

func alarmMetricGroup() fieldGroup {
	return fieldGroup{Legend: "Metric", Fields: []field{
		{Name: "Namespace", Label: "Namespace", Help: "AWS/SQS for queues, AWS/SNS for topics, or your own."},
		{Name: "MetricName", Label: "Metric name", Help: "Clear the field to see all suggestions."},
		{Name: "Statistic", Label: "Statistic", Kind: choiceField, Default: "Maximum", Help: "Use Sum for metrics that count events.", Choices: []choice{
			{"Maximum", "Maximum"}, {"Sum", "Sum"}, {"Average", "Average"}, {"Minimum", "Minimum"}, {"SampleCount", "Sample count"},
		}},
		{Name: "Period", Label: "Period (seconds)", Kind: numberField, Default: "60", Min: 10, Max: secondsPerDay, Help: "The time that one datapoint covers: a multiple of 60."},
		{
			Name: "Unit", Label: "Unit", Suggestions: []string{"Bytes", "Count", "Milliseconds", "Percent", "Seconds"},
			Help: "Usually empty. If set, the alarm ignores datapoints with any other unit.",
		},
		{Name: "Dimensions", Label: "Dimensions", Kind: linesField, Type: dimensionsMember, Help: "One NAME=VALUE per line, for example QueueName=orders."},
	}}
}

// alarmGroups returns the fields that follow the name. An alarm on metric math has no fields for a single metric.
func alarmGroups(math bool) []fieldGroup {
	queries := field{
		Name: "Metrics", Label: "Queries", Kind: documentField, Aliases: []string{"expression", "expressions", "query", "id"},
		Type: jsonMember[[]awsObject]("the queries must be a JSON array of objects"),
		Help: "A JSON array of MetricDataQuery objects, exactly one of which returns data.",
	}
	groups := []fieldGroup{{Legend: "Metric math", Fields: []field{queries}}}
	if !math {
		queries.Help += " If set, it replaces the metric above."
		groups = []fieldGroup{alarmMetricGroup(), {Legend: "Metric math", Folded: true, Fields: []field{queries}}}
	}
	const maxPeriods = secondsPerDay / 60
	return append(groups, fieldGroup{Legend: "Condition", Fields: []field{
		{Name: "ComparisonOperator", Label: "A datapoint breaches if it is", Kind: choiceField, Default: "GreaterThanThreshold", Choices: []choice{
			{"GreaterThanThreshold", "above the threshold"},
			{"GreaterThanOrEqualToThreshold", "at least the threshold"},
			{"LessThanThreshold", "below the threshold"},
			{"LessThanOrEqualToThreshold", "at most the threshold"},
		}},
		{Name: "Threshold", Label: "Threshold", Required: true, Type: jsonMember[float64]("enter a number, such as 5 or 0.5")},
		{Name: "TreatMissingData", Label: "Missing data", Kind: choiceField, Default: "missing", Help: "What happens when there are no datapoints.", Choices: []choice{
			{"missing", "Change to INSUFFICIENT_DATA"},
			{"ignore", "Keep the current state"},
			{"breaching", "Count as breaching"},
			{"notBreaching", "Count as not breaching"},
		}},
		{Name: "EvaluationPeriods", Label: "Evaluation periods", Kind: numberField, Default: "1", Min: 1, Max: maxPeriods, Help: "How many of the latest datapoints are evaluated."},
		{
			Name: "DatapointsToAlarm", Label: "Datapoints to alarm", Kind: numberField, Optional: true, Min: 1, Max: maxPeriods,
			Help: "How many of those must breach. If empty, all must.",
		},
	}}, fieldGroup{Legend: "Actions", Fields: []field{
		{Name: "AlarmActions", Label: "Topics to notify on ALARM", Type: topicsMember, Help: "Optional. Up to 5 names, separated by commas."},
		{Name: "OKActions", Label: "Topics to notify on OK", Type: topicsMember},
		{Name: "InsufficientDataActions", Label: "Topics to notify on INSUFFICIENT_DATA", Type: topicsMember},
	}})
}

var alarmDescriptionField = field{Name: "AlarmDescription", Label: "Description", Kind: linesField, Help: "Optional. Included in notifications."}

func alarmSubject(account, name string) trouble.Subject {
	return trouble.Subject{Type: cloudwatchadmin.AlarmSubject, Account: account, Name: name}
}

// mayPutAlarm includes DescribeAlarms, because the forms read an alarm before they replace it.
func (v *request) mayPutAlarm(account, name string) error {
	return cmp.Or(v.mayCall("cloudwatch:PutMetricAlarm", alarmSubject(account, name)), v.mayCall("cloudwatch:DescribeAlarms", alarmSubject(account, name)))
}

// createAlarmButton returns the button for a new alarm. query may name an account, and a queue or topic to watch.
func (v *request) createAlarmButton(query viewQuery) action {
	return action{Label: "Create alarm", Path: "/alarms/create" + query.With(), Denied: v.mayPutAlarm(cmp.Or(query["account"], v.session.Caller.Account), "")}
}

func createAlarm(v *request) error {
	query := v.viewQuery("account", "queue", "topic")
	f := formBehind(v.createAlarmButton(query), "Create alarm", "", []crumb{{"Alarms", "/alarms"}})
	var start map[string]string
	if queue, topic := query["queue"], query["topic"]; queue != "" {
		start = map[string]string{"Namespace": "AWS/SQS", "MetricName": "ApproximateNumberOfMessagesVisible", "Dimensions": "QueueName=" + queue}
		f.Cancel = pathOf("queues", v.listedAccount(), queue)
	} else if topic != "" {
		start = map[string]string{"Namespace": "AWS/SNS", "MetricName": "NumberOfNotificationsFailed", "Dimensions": "TopicName=" + topic, "Statistic": "Sum"}
		f.Cancel = pathOf("topics", v.listedAccount(), topic)
	}
	details := fieldGroup{Legend: "Details", Fields: []field{
		{Name: "AlarmName", Label: "Name", Required: true, Aliases: []string{"alarmNames"}}, alarmDescriptionField,
	}}
	f.loadCreation(v, append([]fieldGroup{details}, alarmGroups(false)...), start)
	f.suggester = (*request).suggestForAlarm
	return f.serveCreation(v, func(a *api) (string, error) {
		name, alarm := f.value("AlarmName"), awsObject{}
		if err := v.changeAlarmDefinition(a, f, alarm); err != nil {
			return "", err
		}
		return donePath("alarm", "created", alarmSubject(f.Account, name)), f.putNew(v.httpRequest.Context(), a, alarm, newObject{
			read: describeAlarm(name), write: f.putAlarm, identity: func(alarm awsObject) any { return alarmIdentity(a, alarm, f.Groups) },
			field: "AlarmName", taken: "an alarm named " + name + " already exists",
		})
	})
}

// changeAlarmDefinition copies the fields that the user changed to an alarm, and checks the topics that it gains.
func (v *request) changeAlarmDefinition(a *api, f *resourceForm, alarm awsObject) error {
	before := maps.Clone(alarm)
	err := f.overlay(a, alarm, f.Groups)
	for _, name := range alarmActionMembers {
		for _, topic := range memberAs[[]string](alarm[name]) {
			if err == nil && !slices.Contains(memberAs[[]string](before[name]), topic) {
				err = v.requireDestination(a, f, name, topic)
			}
		}
	}
	return err
}

func alarmCrumbs(account, name string) []crumb {
	return []crumb{{"Alarms", "/alarms"}, {bodies.Field(name), alarmPath(account, name)}}
}

func (v *request) editAlarmButton(account, name string) action {
	return action{Label: "Edit", Path: "/alarm/edit" + viewQuery{"account": account, "name": name}.With(), Denied: v.mayPutAlarm(account, name)}
}

func editAlarm(v *request) error {
	account, name := v.httpRequest.FormValue("account"), v.httpRequest.FormValue("name")
	f, math := formBehind(v.editAlarmButton(account, name), "Edit alarm "+name, account, alarmCrumbs(account, name)), false
	f.suggester = (*request).suggestForAlarm
	return f.serveEdit(v, objectEdit{
		noun: "alarm", next: alarmSubject(account, name), read: describeAlarm(name), write: f.putAlarm,
		values: func(a *api, alarm awsObject) map[string]string {
			// A submission has no definition yet, but has the fields that its page had.
			math = alarm["Metrics"] != nil || alarm == nil && !v.httpRequest.PostForm.Has("original.Namespace")
			f.Groups = append(alarmGroups(math), fieldGroup{Legend: "Details", Fields: []field{alarmDescriptionField}})
			return alarm.fieldValues(a, f.Groups)
		},
		change: func(a *api, alarm awsObject) error {
			if math && f.value("Metrics") == "" && f.changed("Metrics") {
				return f.reject("Metrics", "an alarm on metric math needs queries")
			}
			return v.changeAlarmDefinition(a, f, alarm)
		},
	})
}

func (v *request) changeAlarmButton(account, name string, change stateChange) (button action, call string) {
	call, suffix := change.verb()+"AlarmActions", " actions"
	if change == toDelete {
		call, suffix = "DeleteAlarms", ""
	}
	button = change.button("/alarm", viewQuery{"account": account, "name": name}.With(), v.mayCall("cloudwatch:"+call, alarmSubject(account, name)))
	button.Label += suffix
	return button, call
}

// changeAlarm deletes an alarm, or enables or disables its actions.
func changeAlarm(v *request) error {
	change, account, name := v.stateChange(), v.httpRequest.FormValue("account"), v.httpRequest.FormValue("name")
	// The API ignores unknown names, so only this read can tell that there is no such alarm.
	if err := v.get(alarmPath(account, name), nil); v.blocksForm(err) || err != nil && change != toDelete {
		return err
	}
	button, call := v.changeAlarmButton(account, name, change)
	title, done := button.Label+" of alarm ", donePath("alarm actions", change.done(), alarmSubject(account, name))
	intro := "While its actions are disabled, an alarm still changes state but notifies no topic."
	if change == toDelete {
		title, done = "Delete alarm ", donePath("alarm", change.done(), alarmSubject(account, ""))
		intro = "The alarm is deleted with its tags, and sends no more notifications. Its metric and topics are kept. This cannot be undone."
	}
	f := formBehind(button, title+name, account, alarmCrumbs(account, name))
	f.Intro = intro
	return f.serve(v, func(a *api) (string, error) {
		return done, a.cloudWatch(v.httpRequest.Context(), call, awsObject{"AlarmNames": []string{name}}, nil)
	})
}
