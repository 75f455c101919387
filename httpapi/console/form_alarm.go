package console

import (
	"cmp"
	"maps"
	"net/http"
	"slices"

	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/internal/pure/arns"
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
		{Name: "Dimensions", Label: "Dimensions", Kind: linesField, Help: "One NAME=VALUE per line, for example QueueName=orders."},
	}}
}

// alarmGroups returns the fields that follow the name. An alarm on metric math has no fields for a single metric.
func alarmGroups(math bool) []fieldGroup {
	queries := field{
		Name: "Metrics", Label: "Queries", Kind: documentField, Aliases: []string{"expression", "expressions", "query", "id"},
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
		{Name: "Threshold", Label: "Threshold", Required: true},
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
		{Name: "AlarmActions", Label: "Topics to notify on ALARM", Help: "Optional. Up to 5 names, separated by commas."},
		{Name: "OKActions", Label: "Topics to notify on OK"},
		{Name: "InsufficientDataActions", Label: "Topics to notify on INSUFFICIENT_DATA"},
	}})
}

var alarmDescriptionField = field{Name: "AlarmDescription", Label: "Description", Kind: linesField, Help: "Optional. Included in notifications."}

func alarmSubject(account, name string) trouble.Subject {
	return trouble.Subject{Type: cloudwatchadmin.AlarmSubject, Account: account, Name: name}
}

// mayPutAlarm includes DescribeAlarms, because the forms read an alarm before they replace it.
func (v *request) mayPutAlarm(account, name string) error {
	return cmp.Or(v.mayCall("cloudwatch:PutMetricAlarm", account, name), v.mayCall("cloudwatch:DescribeAlarms", account, name))
}

// createAlarmButton returns the button for a new alarm. query may name an account, and a queue or topic to watch.
func (v *request) createAlarmButton(query viewQuery) action {
	return action{Label: "Create alarm", Path: "/alarms/create" + query.With(), Denied: v.mayPutAlarm(cmp.Or(query["account"], v.session.Caller.Account), "")}
}

func createAlarm(v *request) error {
	query := v.viewQuery("account", "queue", "topic")
	button, details := v.createAlarmButton(query), []field{{Name: "AlarmName", Label: "Name", Required: true, Aliases: []string{"alarmNames"}}}
	f := &resourceForm{
		Title: button.Label, Submit: button.Label, Cancel: "/alarms", Denied: button.Denied,
		Groups: append([]fieldGroup{{Legend: "Details", Fields: slices.Concat(details, v.accountFields(), []field{alarmDescriptionField})}}, alarmGroups(false)...),
		frame:  view{Title: button.Label, Section: "alarms", Crumbs: []crumb{{"Alarms", "/alarms"}}},
	}
	account := cmp.Or(query["account"], v.session.Caller.Account)
	start := map[string]string{}
	if queue, topic := query["queue"], query["topic"]; queue != "" {
		start = map[string]string{"Namespace": "AWS/SQS", "MetricName": "ApproximateNumberOfMessagesVisible", "Dimensions": "QueueName=" + queue}
		f.Cancel = pathOf("queues", account, queue)
	} else if topic != "" {
		start = map[string]string{"Namespace": "AWS/SNS", "MetricName": "NumberOfNotificationsFailed", "Dimensions": "TopicName=" + topic, "Statistic": "Sum"}
		f.Cancel = pathOf("topics", account, topic)
	}
	start["Account"] = account
	f.load(v, start)
	f.Account = cmp.Or(f.value("Account"), v.session.Caller.Account)
	v.suggestForAlarm(f)
	return f.serve(v, func(a *api) (string, error) {
		if !arns.IsAccountID(f.Account) {
			return "", f.reject("Account", "the account ID must have 12 digits")
		}
		ctx, name, wanted := v.httpRequest.Context(), f.value("AlarmName"), alarmDefinition{}
		if err := wanted.overlay(a, f, f.differences(nil)); err != nil {
			return "", err
		}
		done := donePath("alarm", "created", alarmSubject(f.Account, name))
		switch existing, err := a.alarmDefinition(ctx, name); {
		case statusOf(err) == http.StatusNotFound:
			return done, wanted.put(ctx, a, f)
		case err != nil:
			return "", err
		case !maps.Equal(existing.normalized(a), wanted.normalized(a)): // a double click finds the same alarm
			return "", f.blame("AlarmName", refusef(http.StatusConflict, "an alarm named %s already exists", name))
		}
		return done, nil
	})
}

func alarmForm(title, account, name string) *resourceForm {
	shown := bodies.Field(name)
	return &resourceForm{
		Title: title + " " + name, Submit: title, Cancel: alarmPath(account, name), Account: account,
		frame: view{Title: title + " · " + shown, Section: "alarms", Crumbs: []crumb{{"Alarms", "/alarms"}, {shown, alarmPath(account, name)}}},
	}
}

func editAlarm(v *request) error {
	ctx, account, name := v.httpRequest.Context(), v.httpRequest.FormValue("account"), v.httpRequest.FormValue("name")
	f := alarmForm("Edit alarm", account, name)
	f.Submit, f.Denied = "Save", v.mayPutAlarm(account, name)
	var current map[string]string // not read on POST: the form has all values, and a failed read would lose them
	math := !v.posted("Namespace")
	if v.httpRequest.Method != http.MethodPost {
		a := v.api(account)
		d, err := a.alarmDefinition(ctx, name)
		if err != nil {
			return err
		}
		current, math = d.values(a), d.hasMath()
	}
	f.Groups = append(alarmGroups(math), fieldGroup{Legend: "Details", Fields: []field{alarmDescriptionField}})
	f.load(v, current)
	v.suggestForAlarm(f)
	return f.serve(v, func(a *api) (string, error) {
		d, err := a.alarmDefinition(ctx, name)
		changes := f.changedFields()
		if err != nil || len(changes) == 0 {
			return donePath("alarm", "unchanged", alarmSubject(account, name)), err
		}
		if math && changes["Metrics"] == "" && f.changed("Metrics") {
			return "", f.reject("Metrics", "an alarm on metric math needs queries")
		}
		if err := d.overlay(a, f, changes); err != nil {
			return "", err
		}
		return donePath("alarm", "updated", alarmSubject(account, name)), d.put(ctx, a, f)
	})
}

// alarmButtons returns the buttons of an alarm's page.
func (v *request) alarmButtons(a cloudwatchadmin.Alarm) []action {
	query, verb, change := viewQuery{"account": a.Account, "name": a.Name}.With(), "Enable", "/alarm/enable"
	if a.ActionsEnabled {
		verb, change = "Disable", "/alarm/disable"
	}
	return []action{
		{Label: "Edit", Path: "/alarm/edit" + query, Denied: v.mayPutAlarm(a.Account, a.Name)},
		{Label: verb + " actions", Path: change + query, Direct: true, Denied: v.mayCall("cloudwatch:"+verb+"AlarmActions", a.Account, a.Name)},
		{Label: "Delete…", Path: "/alarm/delete" + query, Danger: true, Denied: v.mayCall("cloudwatch:DeleteAlarms", a.Account, a.Name)},
	}
}

// changeAlarm deletes an alarm, or enables or disables its actions.
func changeAlarm(v *request) error {
	change, err := v.stateChange()
	if err != nil {
		return err
	}
	account, name := v.httpRequest.FormValue("account"), v.httpRequest.FormValue("name")
	// The API ignores unknown names, so only this read can tell that there is no such alarm.
	if err := v.get(alarmPath(account, name), nil); err != nil && (!change.danger || !v.isGone(err)) {
		return err
	}
	f, call := alarmForm(change.verb+" actions of alarm", account, name), change.verb+"AlarmActions"
	f.Submit, f.Intro = change.verb+" actions", "While its actions are disabled, an alarm still changes state but notifies no topic."
	done := donePath("alarm actions", change.done, alarmSubject(account, name))
	if change.danger {
		f, call, done = alarmForm("Delete alarm", account, name), "DeleteAlarms", donePath("alarm", change.done, alarmSubject(account, ""))
		f.Danger, f.Intro = true, "The alarm is deleted with its tags, and sends no more notifications. Its metric and topics are kept. This cannot be undone."
	}
	f.Denied = v.mayCall("cloudwatch:"+call, account, name)
	return f.serve(v, func(a *api) (string, error) {
		return done, a.cloudWatch(v.httpRequest.Context(), call, map[string]any{"AlarmNames": []string{name}}, nil)
	})
}
