package console

import (
	"cmp"
	"context"
	"crypto/rand"
	"maps"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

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
		{Name: "StartDate", Label: "Start date", Parameter: true, Help: "Optional. For example 2030-01-31T09:00:00Z, or with an offset such as +01:00."},
		{Name: "EndDate", Label: "End date", Parameter: true, Help: "Optional. A one-time schedule ignores both dates."},
	}}
	scheduleDates = []string{"StartDate", "EndDate"}

	scheduleTargetGroups = []fieldGroup{
		{Legend: "Target", Fields: append(slices.Clone(destinationFields), field{
			Name: "Input", Label: "Input", Kind: linesField,
			Help: "Optional. The message to send, or the request of a universal target. If empty, the target receives a Scheduled Event.",
		})},
		{Legend: "Event (for an event bus as the target)", Folded: true, Fields: []field{
			{Name: "Source", Label: "Source", Aliases: []string{"requires EventBridgeParameters", "EventBridgeParameters is"}, Help: "The input becomes the event's detail."},
			{Name: "DetailType", Label: "Detail type"},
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
	for _, name := range scheduleDates {
		switch at, err := time.Parse(time.RFC3339, f.value(name)); {
		case !f.changed(name):
		case f.value(name) == "":
			delete(schedule, name)
		case err != nil:
			return f.reject(name, "expected a date and time such as 2030-01-31T09:00:00Z or 2030-01-31T09:00:00+01:00")
		default:
			schedule[name] = float64(at.UnixMilli()) / 1000
		}
	}
	if err := f.overlayOn(schedule, own); err != nil {
		return err
	}
	return v.changeTarget(a, f, schedule.child("Target"), scheduleTargetGroups)
}

func (v *request) createScheduleButton() action {
	path := "/schedules/create" + v.viewQuery("account", "group").With()
	return action{Label: "Create schedule", Path: path, Primary: true, Denied: v.mayCall("scheduler:CreateSchedule", v.listedAccount(), "")}
}

func createSchedule(v *request) error {
	f := formBehind(v.createScheduleButton(), "Create schedule", "", []crumb{{"Schedules", "/schedules"}})
	f.Hidden = map[string]string{"token": rand.Text()} // makes a double click create one schedule
	group := field{Name: "GroupName", Label: "Group", Parameter: true, Default: scheduler.DefaultGroup, Aliases: []string{"Schedule group"}}
	if v.notReady() == "" && v.session.MayCall("scheduler:ListScheduleGroups", v.listedAccount(), "") == nil {
		groups, _ := v.scheduleGroups(v.listedAccount()) // the form works without suggestions
		for _, g := range groups {
			group.Suggestions = append(group.Suggestions, g.Name)
		}
	}
	own := scheduleOwnGroups(eventsNameField(64), group, initialStateField, eventsDescriptionField)
	f.loadCreation(v, slices.Concat(own, scheduleTargetGroups), map[string]string{"GroupName": v.httpRequest.URL.Query().Get("group")})
	return f.serve(v, func(a *api) (string, error) {
		if err := f.checkCreation(); err != nil {
			return "", err
		}
		s := scheduleRef{nestedRef{f.Account, cmp.Or(f.value("GroupName"), scheduler.DefaultGroup), f.value("Name")}}
		schedule := awsObject{
			"GroupName": s.Parent, "ClientToken": f.Hidden["token"], "FlexibleTimeWindow": awsObject{"Mode": "OFF"},
			"Target": map[string]any{"RoleArn": a.Scope.Partition.IAM(a.Account, placeholderRole)},
		}
		if err := v.changeSchedule(a, f, schedule, own); err != nil {
			return "", err
		}
		return donePath("schedule", "created", s.subject()), a.REST(v.httpRequest.Context(), http.MethodPost, s.path(), schedule, nil)
	})
}

func (v *request) editScheduleButton(s scheduleRef) action {
	return s.button(v, "Edit", "/schedule/edit", "scheduler:UpdateSchedule")
}

func editSchedule(v *request, s scheduleRef) error {
	f, own := formBehind(v.editScheduleButton(s), "Edit schedule "+s.Name, s.Account, s.crumbs()), scheduleOwnGroups(eventsDescriptionField)
	f.Groups = slices.Concat(own, scheduleTargetGroups)
	return f.serveEdit(v, objectEdit{
		noun: "schedule", next: s.subject(), read: s.describe, write: s.update,
		values: func(a *api, schedule awsObject) map[string]string {
			values := schedule.fieldValues(own)
			maps.Copy(values, a.targetValues(schedule.child("Target"), scheduleTargetGroups))
			for _, name := range scheduleDates {
				if seconds, ok := schedule[name].(float64); ok {
					values[name] = utc(int64(math.Round(seconds * 1000))).Format(time.RFC3339Nano)
				}
			}
			return values
		},
		change: func(a *api, schedule awsObject) error { return v.changeSchedule(a, f, schedule, own) },
	})
}

func (v *request) switchScheduleButton(s scheduleRef, verb string) action {
	button := s.button(v, verb, "/schedule/"+strings.ToLower(verb), "scheduler:UpdateSchedule")
	button.Direct = true
	return button
}

// switchSchedule returns the form for the verb Enable or Disable. Scheduler has no action that sets only the state.
func switchSchedule(verb string) func(*request) error {
	return withSchedule(func(v *request, s scheduleRef) error {
		if _, err := v.readSchedule(s); v.blocksForm(err) {
			return err
		}
		f := formBehind(v.switchScheduleButton(s, verb), verb+" schedule "+s.Name, s.Account, s.crumbs())
		f.Intro = "A disabled schedule does not fire. Its pending deliveries continue."
		return f.serve(v, func(a *api) (string, error) {
			ctx, done := v.httpRequest.Context(), strings.ToLower(verb)+"d"
			schedule, err := s.describe(ctx, a)
			if state := strings.ToUpper(done); err == nil && schedule["State"] != state {
				schedule["State"] = state
				err = s.update(ctx, a, schedule)
			}
			return donePath("schedule", done, s.subject()), err
		})
	})
}

func (v *request) deleteScheduleButton(s scheduleRef) action {
	button := s.button(v, "Delete…", "/schedule/delete", "scheduler:DeleteSchedule")
	button.Danger = true
	return button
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
		return donePath("schedule", "deleted", trouble.Subject{Type: trouble.ScheduleSubject}), unlessMissingObject(err)
	})
}
