package console

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"holdfast.internal/internal/services/cloudwatch/cloudwatchadmin"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

// What a banner can report. It displays no free text from its URL, which anyone can craft.
var (
	doneNouns = []string{
		"queue", "topic", "subscription", "bus", "rule", "target", "schedule", "schedule group", "alarm", "alarm actions", "mapping", "function", "redrive",
		"sessions", "URL",
	}
	doneVerbs = []string{
		"created", "pending", "updated", "enabled", "disabled", "deleted", "started", "canceled", "added", "removed", "revoked", "unchanged",
		"bound", "unbound",
	}
	// doneAdvice is for the changes that have no effect by themselves.
	doneAdvice = map[string]string{
		"subscription pending": " Delivery starts after the endpoint confirms the subscription.",
		"bus created":          " Events reach no target until the bus has a rule.",
		"rule created":         " It delivers nothing until it has a target.",
		"URL bound":            " To invoke a function, map a queue to it, or make it the target of a rule or schedule.",
	}
)

// sections has the list page for each type of resource that has a page.
var sections = map[trouble.SubjectType]string{
	trouble.QueueSubject: "queues", trouble.TopicSubject: "topics", trouble.BusSubject: "buses", trouble.RuleSubject: "buses",
	trouble.ScheduleGroupSubject: "schedules", trouble.ScheduleSubject: "schedules", cloudwatchadmin.AlarmSubject: "alarms", flow.FunctionSubject: "functions",
}

// banner confirms a change at the top of the page to which its form has redirected.
type banner struct {
	Text    string
	Changed bool
}

// donePath returns the path of the resource next or, if next has no name, of the list of its type, with a banner for
// a change such as "target" "deleted".
func donePath(noun, verb string, next trouble.Subject) string {
	path := subjectPath(next)
	if next.Name == "" {
		path = pathOf(sections[next.Type])
	}
	return withParameter(path, "done="+url.QueryEscape(noun+" "+verb))
}

// awaitChange returns the banner that the URL asks for, if any. Another node may have handled the form, so it first
// waits until this node has applied the change.
func (v *request) awaitChange() banner {
	done := v.httpRequest.URL.Query().Get("done")
	space := strings.LastIndexByte(done, ' ')
	noun, verb := done[:max(0, space)], done[space+1:]
	switch {
	case v.httpRequest.Method != http.MethodGet || v.polled() || !slices.Contains(doneNouns, noun) || !slices.Contains(doneVerbs, verb):
		return banner{}
	case (verb == "deleted" || verb == "removed") && v.isAboutOne(noun):
		return banner{}
	case verb == "unchanged":
		return banner{Text: capitalized(done) + ", so nothing was saved."}
	case v.hasNoLeader() || v.get("/caller?current=true", nil) != nil:
		return banner{capitalized(done) + ". This node may not show the change yet.", true}
	}
	return banner{capitalized(done) + "." + doneAdvice[done], true}
}

// isAboutOne reports whether the page is that of a single resource of a kind, or one below it.
func (v *request) isAboutOne(noun string) bool {
	section, _, _ := strings.Cut(strings.TrimPrefix(v.path(), "/"), "/")
	return section == noun || section == noun+"s" && v.httpRequest.PathValue("name") != ""
}

// savedPage serves the URLs below a queue or topic to which nodes of earlier releases redirect after a form.
func savedPage(of trouble.SubjectType) func(*request) error {
	return func(v *request) error {
		r := v.httpRequest
		noun, verb, both := strings.Cut(r.FormValue("what"), "-")
		if !both {
			noun, verb = string(of), noun
		}
		return v.redirect(donePath(noun, verb, trouble.Subject{Type: of, Account: r.PathValue("account"), Name: r.PathValue("name")}))
	}
}
