package console

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"holdfast.internal/internal/services/eventbridge/scheduleradmin"
	"holdfast.internal/trouble"
)

const schedulesEvery = 5 * time.Second

func schedulePages() []page {
	return slices.Concat(
		[]page{{"GET /schedules", schedulesPage}, {"GET /schedule", withNested(schedulePage)}, {"GET /schedule-groups", scheduleGroupsPage}},
		withForm("/schedules/create", createSchedule), withForm("/schedule/edit", withNested(editSchedule)), withForm("/schedule/delete", withNested(deleteSchedule)),
		withChanges("/schedule", withNested(switchSchedule), toEnable, toDisable),
		withForm("/schedule/redrive", withNested(redriveSchedule)), withForm("/schedule/redrive/cancel", withNested(redriveSchedule)),
		withForm("/schedule-groups/create", createScheduleGroup), withForm("/schedule-group/delete", deleteScheduleGroup),
	)
}

// schedulePath returns the URL of a group's schedule list, or of a schedule's page if name is GROUP/SCHEDULE.
func schedulePath(account, name string) string {
	if strings.Contains(name, "/") {
		return "/schedule" + viewQuery{"account": account, "name": name}.With()
	}
	return "/schedules" + viewQuery{"account": account, "group": name}.With()
}

// contentKey returns a row key that changes with the values, so that polling refreshes the row.
func contentKey(values ...any) string {
	encoded, _ := json.Marshal(values) // cannot fail: the values were decoded from JSON
	return fmt.Sprintf("%.6x", sha256.Sum256(encoded))
}

type scheduleRow struct {
	scheduleradmin.Schedule
	Key string
}

// schedulesPage lists the schedules. The list is empty if the Scheduler service or the group does not exist.
func schedulesPage(v *request) error {
	page := struct {
		scheduleradmin.ScheduleList
		Query           viewQuery
		Rows            []scheduleRow
		OwnAccount      string
		Trouble, Advice []findingRow
		Unexamined      error
		Actions         actionBar
	}{Query: v.viewQuery("account", "group", "prefix", "after"), OwnAccount: v.session.Caller.Account}
	if err := v.getOptional("/schedules"+page.Query.With(), &page.ScheduleList); err != nil {
		return err
	}
	values := live{Rows: []string{}}
	for _, s := range page.Items {
		row := scheduleRow{s, contentKey(s)}
		page.Rows, values.Rows = append(page.Rows, row), append(values.Rows, row.Key)
	}
	if !v.polled() {
		page.Actions = actionBar{{Label: "Schedule groups", Path: "/schedule-groups" + v.viewQuery("account").With()}, v.createScheduleButton()}
		page.Trouble, page.Advice, page.Unexamined = v.targetFindings(viewQuery{"account": page.Query["account"], "prefix": page.Query["group"]}, func(s trouble.Subject) bool {
			group, _, _ := strings.Cut(s.Name, "/")
			return (page.Query["group"] == "" || group == page.Query["group"]) && (s.Type == trouble.ScheduleGroupSubject || s.Type == trouble.ScheduleSubject)
		})
	}
	return v.render(view{Template: "schedules.html", Title: "Schedules", Section: "schedules", Data: page, Every: schedulesEvery, Live: func() live { return values }})
}
