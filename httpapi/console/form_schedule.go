package console

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/trouble"
)

var (
	scheduleTimingGroup = fieldGroup{Legend: "Timing", Fields: []field{
		{
			Name: "ScheduleExpression", Label: "Schedule expression", Required: true, Aliases: []string{"Schedule Expression"},
			Help: "For example cron(0 9 ? * MON-FRI *), rate(5 minutes) or at(2030-01-31T09:00:00). A rate without a start date, or a time in the past, fires immediately.",
		},
		{Name: "ScheduleExpressionTimezone", Label: "Time zone", Default: "UTC", Aliases: []string{"timezone"}, Help: "An IANA name, for example Europe/Berlin."},
		{Name: "ActionAfterCompletion", Label: "After the last occurrence", Kind: choiceField, Default: "NONE", Choices: []choice{
			{"NONE", "Keep the schedule"}, {"DELETE", "Delete the schedule"},
		}},
		{Name: "StartDate", Label: "Start date", Type: timeMember, Help: "Optional. For example 2030-01-31 (which means 00:00 UTC) or 2030-01-31T09:00:00+01:00."},
		{Name: "EndDate", Label: "End date", Type: timeMember, Help: "Optional. A one-time schedule ignores both dates."},
	}}

	scheduleTargetGroups = []fieldGroup{
		{Legend: "Target", Fields: append(slices.Clone(destinationFields), field{
			Name: "Input", Label: "Input", Kind: linesField, MayBeJSON: true,
			Help: "Optional. The message to send, or the request of a universal target. If empty, the target receives a Scheduled Event.",
		})},
		{Legend: "Event (for an event bus as the target)", Folded: true, Fields: []field{
			{
				Name: "Source", Label: "Source", Member: "EventBridgeParameters.Source", Help: "The input becomes the event's detail.",
				Aliases: []string{"requires EventBridgeParameters", "EventBridgeParameters is"},
			},
			{Name: "DetailType", Label: "Detail type", Member: "EventBridgeParameters.DetailType"},
		}},
		targetFailureGroup,
	}
)

// scheduleOwnGroups returns the fields that are not about the target.
func scheduleOwnGroups(details ...field) []fieldGroup {
	return []fieldGroup{{Legend: "Details", Fields: details}, scheduleTimingGroup}
}

func (s scheduleRef) path() string { return pathOf("schedules", s.Name) }

func (s scheduleRef) describe(ctx context.Context, a *api) (schedule awsObject, err error) {
	err = a.REST(ctx, http.MethodGet, s.path()+viewQuery{"groupName": s.Parent}.With(), nil, &schedule)
	return schedule, err
}

func (s scheduleRef) update(ctx context.Context, a *api, schedule awsObject) error {
	return a.REST(ctx, http.MethodPut, s.path(), schedule, nil)
}

// changeSchedule copies the fields that the user changed to a schedule. own are the groups from scheduleOwnGroups.
func (v *request) changeSchedule(a *api, f *resourceForm, schedule awsObject, own []fieldGroup) error {
	if err := f.overlay(a, schedule, own); err != nil {
		return err
	}
	return v.changeTarget(a, f, schedule.child("Target"), scheduleTargetGroups)
}

func (v *request) createScheduleButton() action {
	path := "/schedules/create" + v.viewQuery("account", "group").With()
	return action{Label: "Create schedule", Path: path, Primary: true, Denied: v.mayCall("scheduler:CreateSchedule", trouble.Subject{Account: v.listedAccount()})}
}

func createSchedule(v *request) error {
	f := formBehind(v.createScheduleButton(), "Create schedule", "", []crumb{{"Schedules", "/schedules"}})
	group := field{Name: "GroupName", Label: "Group", Parameter: true, Default: scheduler.DefaultGroup, Aliases: []string{"Schedule group"}}
	if v.notReady() == "" && v.mayRead("scheduler:ListScheduleGroups", trouble.Subject{Account: v.listedAccount()}) == nil {
		groups, _ := v.scheduleGroups(v.listedAccount()) // the form works without suggestions
		for _, g := range groups {
			group.Suggestions = append(group.Suggestions, g.Name)
		}
	}
	own := scheduleOwnGroups(eventsNameField(64), group, initialStateField, eventsDescriptionField)
	f.loadCreation(v, f.withRole(slices.Concat(own, scheduleTargetGroups), "scheduler"), map[string]string{"GroupName": v.httpRequest.URL.Query().Get("group")})
	return f.serveCreation(v, func(a *api) (string, error) {
		s := scheduleRef{nestedRef{f.Account, cmp.Or(f.value("GroupName"), scheduler.DefaultGroup), f.value("Name")}}
		schedule := awsObject{
			"GroupName": s.Parent, "ClientToken": f.Hidden["token"], "FlexibleTimeWindow": awsObject{"Mode": "OFF"},
			"Target": map[string]any{"RoleArn": a.placeholderARN()},
		}
		if err := v.changeSchedule(a, f, schedule, own); err != nil {
			return "", err
		}
		return donePath("schedule", "created", s.subject()), a.REST(v.httpRequest.Context(), http.MethodPost, s.path(), schedule, nil)
	})
}

func (v *request) editScheduleButton(s scheduleRef) action {
	return v.nestedButton(s.subject(), "Edit", "/schedule/edit", "scheduler:UpdateSchedule")
}

func editSchedule(v *request, s scheduleRef) error {
	f, own := formBehind(v.editScheduleButton(s), "Edit schedule "+s.Name, s.Account, s.crumbs()), scheduleOwnGroups(eventsDescriptionField)
	f.Groups = f.withRole(slices.Concat(own, scheduleTargetGroups), "scheduler")
	return f.serveEdit(v, objectEdit{
		noun: "schedule", next: s.subject(), read: s.describe, write: s.update,
		values: func(a *api, schedule awsObject) map[string]string {
			values := schedule.fieldValues(a, own)
			maps.Copy(values, a.targetValues(schedule.child("Target"), scheduleTargetGroups))
			return values
		},
		change: func(a *api, schedule awsObject) error { return v.changeSchedule(a, f, schedule, own) },
	})
}

func (v *request) switchScheduleButton(s scheduleRef, change stateChange) action {
	return change.button("/schedule", s.query(), v.editScheduleButton(s).Denied)
}

// switchSchedule replaces the whole definition, because Scheduler has no action that sets only the state.
func switchSchedule(v *request, s scheduleRef) error {
	if _, err := v.readSchedule(s); v.blocksForm(err) {
		return err
	}
	change := v.stateChange()
	f := formBehind(v.switchScheduleButton(s, change), change.verb()+" schedule "+s.Name, s.Account, s.crumbs())
	f.Intro = "A disabled schedule does not fire. Its pending deliveries continue."
	return f.serve(v, func(a *api) (string, error) {
		schedule, err := s.describe(v.httpRequest.Context(), a)
		if state := strings.ToUpper(change.done()); err == nil && schedule["State"] != state {
			schedule["State"] = state
			err = s.update(v.httpRequest.Context(), a, schedule)
		}
		return donePath("schedule", change.done(), s.subject()), err
	})
}

func (v *request) deleteScheduleButton(s scheduleRef) action {
	return toDelete.button("/schedule", s.query(), v.mayCall("scheduler:DeleteSchedule", s.subject()))
}

func deleteSchedule(v *request, s scheduleRef) error {
	schedule, err := v.readSchedule(s)
	if v.blocksForm(err) {
		return err
	}
	f := formBehind(v.deleteScheduleButton(s), "Delete schedule "+s.Name, s.Account, s.crumbs())
	f.Intro = "The schedule will not fire again. " + targetLossText(schedule.Target.Pending)
	return f.serve(v, func(a *api) (string, error) {
		err := a.REST(v.httpRequest.Context(), http.MethodDelete, s.path()+viewQuery{"groupName": s.Parent}.With(), nil, nil)
		return donePath("schedule", "deleted", trouble.Subject{Type: trouble.ScheduleSubject}), unlessMissing(err)
	})
}
