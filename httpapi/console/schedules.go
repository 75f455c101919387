package console

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"holdfast.internal/internal/services/eventbridge/scheduleradmin"
	"holdfast.internal/trouble"
)

const schedulesEvery = 5 * time.Second

func schedulePages() []page { return []page{{"GET /schedules", schedulesPage}} }

// schedulePath returns the URL of a group's schedule list, filtered to one schedule if name is GROUP/SCHEDULE.
func schedulePath(account, name string) string {
	group, schedule, _ := strings.Cut(name, "/")
	return "/schedules" + viewQuery{"account": account, "group": group, "prefix": schedule}.With()
}

type scheduleRow struct {
	scheduleradmin.Schedule
	Key string // hash of the schedule, so that polling refreshes the row when it changes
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
	}{Query: v.viewQuery("account", "group", "prefix", "after"), OwnAccount: v.session.Caller.Account}
	if err := v.getOptional("/schedules"+page.Query.With(), &page.ScheduleList); err != nil {
		return err
	}
	values := live{Rows: []string{}}
	for _, s := range page.Items {
		encoded, _ := json.Marshal(s) // cannot fail: s was decoded from JSON
		row := scheduleRow{s, fmt.Sprintf("%.6x", sha256.Sum256(encoded))}
		page.Rows, values.Rows = append(page.Rows, row), append(values.Rows, row.Key)
	}
	if !v.polled() {
		page.Trouble, page.Advice, page.Unexamined = v.targetFindings(viewQuery{"account": page.Query["account"], "prefix": page.Query["group"]}, func(s trouble.Subject) bool {
			group, _, _ := strings.Cut(s.Name, "/")
			return (page.Query["group"] == "" || group == page.Query["group"]) && (s.Type == trouble.ScheduleGroupSubject || s.Type == trouble.ScheduleSubject)
		})
	}
	return v.render(view{Template: "schedules.html", Title: "Schedules", Section: "schedules", Data: page, Every: schedulesEvery, Live: func() live { return values }})
}
