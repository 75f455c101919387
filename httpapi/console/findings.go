package console

import (
	"fmt"
	"net/http"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchadmin"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

// findingsPage lists what the overview omits: recommendations, and the findings beyond the overview's limit.
func findingsPage(v *request) error {
	only, title, limit := "trouble", "Findings", admin.MaxFindings
	if v.httpRequest.FormValue("only") == "advice" {
		only, title, limit = "advice", "Recommendations", 100 // lower limit, since nearly every queue may have advice
	}
	var found trouble.Selection
	if err := v.get(fmt.Sprintf("/trouble?nodes=false&cluster=true&only=%s&limit=%d", only, limit), &found); err != nil {
		return err
	}
	data := struct {
		Title               string
		Findings            []findingRow
		More                int
		Advice, SeesCluster bool
	}{title, v.findingRows(found.Findings), found.More, only == "advice", v.seesCluster()}
	return v.render(view{Template: "findings.html", Title: title, Section: "overview", Crumbs: []crumb{{"Overview", "/"}}, Data: data})
}

// subjectPath returns the path of the page for a finding's subject.
func subjectPath(s trouble.Subject) string {
	switch {
	case s.Type == trouble.QueueSubject:
		return pathOf("queues", s.Account, s.Name)
	case s.Type == trouble.TopicSubject:
		return pathOf("topics", s.Account, s.Name)
	case s.Type == cloudwatchadmin.AlarmSubject:
		return alarmPath(s.Account, s.Name)
	case s.Type == trouble.BusSubject, s.Type == trouble.RuleSubject:
		return rulePath(s.Account, s.Name)
	case s.Type == trouble.ScheduleGroupSubject, s.Type == trouble.ScheduleSubject:
		return schedulePath(s.Account, s.Name)
	case s.Type == flow.FunctionSubject:
		return functionPath(s.Account, s.Name)
	case s.Type == roleSubject:
		return "/role" + roleQuery(s.Account, s.Name)
	case s.Account != "":
		return "/queues?account=" + s.Account
	}
	return "/cluster"
}

// findingRow is a finding as the template "findings" shows it.
type findingRow struct {
	trouble.Finding
	Age string
	Key string  // identifies the row in live updates; empty if the row is static
	Fix *action // nil unless this user can fix the problem in the console
}

func (v *request) findingRows(findings []trouble.Finding) []findingRow {
	rows := make([]findingRow, len(findings))
	for i, f := range findings {
		f.Text = bodies.Field(f.Text)
		rows[i] = findingRow{Finding: f, Age: findingAge(f, v.session.NowMS)}
		if fix := v.fixFor(f); fix.Path != "" && fix.Denied == nil {
			rows[i].Fix = &fix
		}
	}
	return rows
}

// findingAge formats how long a problem has existed. A lower bound of a few seconds, as after every restart, would make
// an old problem look new.
func findingAge(f trouble.Finding, nowMS int64) string {
	switch ms := nowMS - f.SinceMS; {
	case !f.OrEarlier:
		return age(ms)
	case ms < time.Minute.Milliseconds():
		return "just noticed"
	default:
		return "≥ " + age(ms)
	}
}

// fixFor returns the form that fixes a finding, or the zero action.
func (v *request) fixFor(f trouble.Finding) action {
	account, name := f.Subject.Account, f.Subject.Name
	switch q := (queueRef{account, name}); string(f.Subject.Type) + " " + f.Kind {
	case "queue dead-letters", "queue move-task-failed":
		return action{Label: "Start DLQ redrive", Path: q.Path("redrive"), Denied: v.may(http.MethodPost, q.Path("redrive"))}
	case "queue expiring", "queue topic-kept-out", "queue dead-letter-queue-gone", "queue short-visibility",
		"queue few-receives", "queue size-limit", "queue not-encrypted", "queue no-dead-letter-queue":
		return relabeled(v.editQueueButton(q), "Edit queue")
	case "queue mapping-stalled", "queue deny-not-applied":
		return action{Label: "Edit mappings", Path: q.Path() + "#mappings", Denied: v.mayChangeMappings("Update", account)}
	case "alarm alarm-no-subscriber", "alarm alarm-metric-unknown", "alarm blind-alarm":
		return relabeled(v.editAlarmButton(account, name), "Edit alarm")
	case "function function-unbound":
		return relabeled(v.bindButton(account+"/"+name), "Bind URL")
	case "queue paused":
		return v.pauseButton(q, true)
	case "queue parked-groups":
		return action{Label: "View parked groups", Path: q.Path("parked")}
	case "topic not-encrypted":
		return relabeled(v.editTopicButton(account, name), "Edit topic")
	case "topic subscribed-queue-gone":
		fix := queueCreation.button(v)
		fix.Path, fix.Primary = "/queues/create"+viewQuery{"account": account}.With(), false
		return fix
	case "topic dead-letter-queue-gone", "topic no-subscription-dead-letter-queue":
		denied := v.mayCall("sns:SetSubscriptionAttributes", topicSubject(account, name))
		return action{Label: "Edit subscriptions", Path: subjectPath(f.Subject) + "#subscriptions", Denied: denied}
	}
	return v.targetFixFor(f)
}
