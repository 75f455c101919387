package console

import (
	"net/http"
	"time"

	"holdfast.internal/internal/services/eventbridge/calendar"
	"holdfast.internal/internal/services/eventbridge/scheduleradmin"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/internal/services/eventbridge/timerworker"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/trouble"
)

const shownOccurrences = 10

type scheduleRef struct{ nestedRef }

func (s scheduleRef) subject() trouble.Subject {
	return trouble.Subject{Type: trouble.ScheduleSubject, Account: s.Account, Name: s.fullName()}
}

func (s scheduleRef) crumbs() []crumb {
	return []crumb{{"Schedules", "/schedules"}, {s.Parent, schedulePath(s.Account, s.Parent)}, {s.Name, subjectPath(s.subject())}}
}

func (v *request) readSchedule(s scheduleRef) (schedule scheduleradmin.Schedule, err error) {
	var list scheduleradmin.ScheduleList
	query := viewQuery{"account": s.Account, "group": s.Parent, "prefix": s.Name} // a name sorts before those that it is a prefix of
	switch err := v.get("/schedules"+query.With("limit", 1), &list); {
	case err != nil:
		return schedule, err
	case len(list.Items) == 0 || list.Items[0].Name != s.Name:
		return schedule, refusef(http.StatusNotFound, "schedule %.64q does not exist in the group %s", s.Name, s.Parent)
	case list.Items[0].Withheld:
		return schedule, refusef(http.StatusForbidden, "viewing the schedule requires the holdfast:Read permission")
	}
	return list.Items[0], nil
}

// scheduleView is the template data for schedule.html.
type scheduleView struct {
	scheduleradmin.Schedule
	Key             string
	Flow            *flowView
	Definition      awsObject // nil if the user may not read it
	Facts           []targetFact
	Occurrences     []occurrence
	OneTime, Rate   bool
	Continues       bool // there are more occurrences than those shown
	Unevaluated     error
	Redrive         *targetRedrive
	Actions         actionBar
	Trouble, Advice []findingRow
	Unexamined      error
}

type occurrence struct {
	Local   string // the time in the schedule's time zone
	Overdue bool
}

func schedulePage(v *request, s scheduleRef) error {
	schedule, err := v.readSchedule(s)
	if err != nil {
		return err
	}
	page := &scheduleView{Schedule: schedule, Redrive: v.latestTargetRedrive(schedule.Target)}
	page.Key = contentKey(schedule, page.Redrive)
	if page.Flow, err = v.neighborhood(s.subject()); err != nil {
		return err
	}
	if !v.polled() {
		page.Unevaluated = page.addOccurrences(clustertime.Time(v.session.NowMS))
		page.Definition = v.optionalDefinition("scheduler:GetSchedule", s.subject(), s.describe)
		page.Facts = targetFacts(page.Definition.child("Target"), scheduleTargetGroups)
		page.Actions = v.redriveButtons(s.subject(), schedule.Target, page.Redrive)
		page.Actions = append(page.Actions, v.editScheduleButton(s), v.switchScheduleButton(s, toSwitch(schedule.State != "disabled")), v.deleteScheduleButton(s))
		page.Trouble, page.Advice, page.Unexamined = v.findingsAbout(s.subject())
	}
	return v.render(view{
		Template: "schedule.html", Title: s.Name, Section: "schedules", Crumbs: s.crumbs()[:2], Data: page, Flow: page.Flow,
		Every: schedulesEvery, Live: func() live { return live{Rows: []string{page.Key}} },
	})
}

func (page *scheduleView) addOccurrences(now clustertime.Time) error {
	expression, err := calendar.Parse(calendar.Scheduler, page.Expression, page.TimeZone)
	if err != nil {
		return err
	}
	if page.OneTime, page.Rate = expression.OneTime(), !expression.OneTime() && !expression.Cron(); page.NextMS == 0 {
		return nil
	}
	zone, err := time.LoadLocation(page.TimeZone)
	if err != nil {
		return err
	}
	definition := timer.Definition{Expression: page.Expression, Zone: page.TimeZone, Start: clustertime.Time(page.StartMS), End: clustertime.Time(page.EndMS)}
	times, err := timerworker.Upcoming(definition, clustertime.Time(page.NextMS), now, shownOccurrences+1)
	page.Continues = len(times) > shownOccurrences
	for _, at := range times[:min(len(times), shownOccurrences)] {
		page.Occurrences = append(page.Occurrences, occurrence{utc(at).In(zone).Format("Mon 2006-01-02 15:04:05 MST"), at < now})
	}
	return err
}
