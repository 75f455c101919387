package console

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"time"

	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchadmin"
)

const alarmsEvery = 5 * time.Second

func alarmPages() []page {
	return slices.Concat(
		[]page{{"GET /alarms", alarmsPage}, {"GET /alarm", alarmPage}},
		withForm("/alarms/create", createAlarm), withForm("/alarm/edit", editAlarm), withChanges("/alarm", changeAlarm, toEnable, toDisable, toDelete),
	)
}

// missingDataTexts explains the values of TreatMissingData.
var missingDataTexts = map[cloudwatch.MissingData]string{
	cloudwatch.TreatAsMissing:      "Periods without data are skipped. If no recent period has data, the state becomes INSUFFICIENT_DATA.",
	cloudwatch.TreatAsIgnore:       "Periods without data are skipped. If no recent period has data, the alarm keeps its state.",
	cloudwatch.TreatAsBreaching:    "If too few recent periods have data, the others count as breaching the threshold.",
	cloudwatch.TreatAsNotBreaching: "If too few recent periods have data, the others count as not breaching the threshold.",
}

func alarmPath(account, name string) string {
	return "/alarm" + viewQuery{"account": account, "name": name}.With()
}

// alarmRow is an alarm in a table, or on its own page.
type alarmRow struct {
	cloudwatchadmin.Alarm
	Key string // identifies the row in live updates
}

// newAlarmRow returns a row whose key is a hash of the alarm, so that polling refreshes the row when it changes.
func newAlarmRow(a cloudwatchadmin.Alarm) alarmRow {
	return alarmRow{a, fmt.Sprintf("%.6x", sha256.Sum256(fmt.Append(nil, a)))}
}

// Path returns the path of the alarm's page.
func (a alarmRow) Path() string { return alarmPath(a.Account, a.Name) }

// Tone returns the CSS class of the badge that shows the alarm's state.
func (a alarmRow) Tone() string {
	return map[cloudwatch.StateValue]string{cloudwatch.StateAlarm: "critical", cloudwatch.StateOK: "good"}[a.State]
}

// alarmsPage lists the alarms. The list is empty if the admin port has no CloudWatch service.
func alarmsPage(v *request) error {
	page := struct {
		cloudwatchadmin.AlarmList
		Query      viewQuery
		Rows       []alarmRow
		OwnAccount string
		Create     action
	}{Query: v.viewQuery("account", "queue", "topic", "state", "after"), OwnAccount: v.session.Caller.Account}
	if err := v.getOptional("/alarms"+page.Query.With(), &page.AlarmList); err != nil {
		return err
	}
	page.Create = v.createAlarmButton(v.viewQuery("account", "queue", "topic"))
	page.Create.Primary = true
	values := live{Rows: []string{}}
	for _, a := range page.Alarms {
		row := newAlarmRow(a)
		page.Rows, values.Rows = append(page.Rows, row), append(values.Rows, row.Key)
	}
	return v.render(view{Template: "alarms.html", Title: "Alarms", Section: "alarms", Data: page, Every: alarmsEvery, Live: func() live { return values }})
}

func alarmPage(v *request) error {
	var page struct {
		cloudwatchadmin.AlarmDetails
		Row         alarmRow
		MissingData string
		Buttons     actionBar
		Flow        *flowView
		Graph       alarmGraph
	}
	if err := v.get(alarmPath(v.httpRequest.FormValue("account"), v.httpRequest.FormValue("name")), &page.AlarmDetails); err != nil {
		return err
	}
	page.Row, page.MissingData = newAlarmRow(page.Alarm), missingDataTexts[page.TreatMissingData]
	page.Row.Key += fmt.Sprint("-", v.session.NowMS/time.Minute.Milliseconds()) // the graph gains a datapoint every minute
	var err error
	if page.Flow, err = v.neighborhood(alarmSubject(page.Account, page.Name)); err != nil {
		return err
	}
	if !v.polled() {
		toggle, _ := v.changeAlarmButton(page.Account, page.Name, toSwitch(page.ActionsEnabled))
		deletion, _ := v.changeAlarmButton(page.Account, page.Name, toDelete)
		page.Buttons, page.Graph = actionBar{v.editAlarmButton(page.Account, page.Name), toggle, deletion}, v.graphOf(page.Account, page.Name)
	}
	return v.render(view{
		Template: "alarm.html", Title: bodies.Field(page.Name), Section: "alarms", Crumbs: []crumb{{"Alarms", "/alarms"}}, Data: page, Flow: page.Flow,
		Every: alarmsEvery, Live: func() live { return live{Rows: []string{page.Row.Key}} },
	})
}

// alarmCard is the page section that lists the alarms on a queue or topic.
type alarmCard struct {
	Rows   []alarmRow
	More   string // path of the full list; set only if Rows is incomplete
	Create action
}

// alarmsOn returns the alarms on a queue or topic and adds their states to the live values in cells. It returns no
// alarms if the user may not list them.
func (v *request) alarmsOn(kind, account, name string, cells map[string]string) (card alarmCard, err error) {
	query := viewQuery{"account": account, kind: name}
	path := "/alarms" + query.With()
	card.Create = v.createAlarmButton(query)
	if v.may(http.MethodGet, path) != nil {
		return card, nil
	}
	var list cloudwatchadmin.AlarmList
	err = v.get(path, &list)
	for _, a := range list.Alarms {
		row := alarmRow{a, fmt.Sprintf("alarm %.6x", sha256.Sum256([]byte(a.Name)))}
		card.Rows, cells[row.Key] = append(card.Rows, row), string(a.State)
	}
	if list.Next != "" {
		card.More = path
	}
	return card, err
}
