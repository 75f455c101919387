package console

import (
	"slices"
	"strings"

	"holdfast.internal/internal/services/cloudwatch/cloudwatchadmin"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

// What donePage can report. Like savedPage, it displays no free text from its URL.
var (
	doneNouns = []string{"bus", "rule", "target", "event", "schedule", "schedule group", "alarm", "alarm actions", "mapping", "function", "topic", "subscription", "redrive"}
	doneVerbs = []string{"created", "updated", "enabled", "disabled", "deleted", "sent", "started", "added", "removed", "unchanged"}
)

// resourceKinds describes the types of resources that have pages.
var resourceKinds = map[trouble.SubjectType]struct{ noun, plural, section string }{
	trouble.QueueSubject:         {"queue", "queues", "queues"},
	trouble.TopicSubject:         {"topic", "topics", "topics"},
	trouble.BusSubject:           {"bus", "buses", "buses"},
	trouble.RuleSubject:          {"rule", "buses", "buses"},
	trouble.ScheduleGroupSubject: {"group", "schedules", "schedules"},
	trouble.ScheduleSubject:      {"schedule", "schedules", "schedules"},
	cloudwatchadmin.AlarmSubject: {"alarm", "alarms", "alarms"},
	flow.FunctionSubject:         {"function", "functions", "functions"},
}

// donePath returns the path of the page that confirms a change, such as "target" "deleted". That page links to the
// resource next or, if next has no name, to the list of its type.
func donePath(noun, verb string, next trouble.Subject) string {
	return "/done" + viewQuery{"noun": noun, "verb": verb, "type": string(next.Type), "account": next.Account, "name": next.Name}.With()
}

// donePage confirms a change. It reads no state, because the serving node may not have applied the change yet.
func donePage(v *request) error {
	query := v.httpRequest.URL.Query()
	noun, verb := query.Get("noun"), query.Get("verb")
	next := trouble.Subject{Type: trouble.SubjectType(query.Get("type")), Account: query.Get("account"), Name: query.Get("name")}
	kind, known := resourceKinds[next.Type]
	if !known || !slices.Contains(doneNouns, noun) || !slices.Contains(doneVerbs, verb) {
		return errNoPage
	}
	page := struct {
		Title string
		Next  action
		Step  *action // what remains to be done before the resource is useful
	}{Title: strings.ToUpper(noun[:1]) + noun[1:] + " " + verb, Next: action{Label: "View " + kind.noun, Path: subjectPath(next), Primary: true}}
	if next.Name == "" {
		page.Next.Label, page.Next.Path = "View "+kind.plural, pathOf(kind.section)
	}
	if noun == "rule" && verb == "created" {
		page.Step, page.Next.Primary = new(v.addTargetButton(ruleRef{nestedRefOf(next)})), false
	}
	return v.render(view{Template: "done.html", Title: page.Title, Section: kind.section, Data: page})
}
