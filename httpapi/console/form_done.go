package console

import (
	"slices"
	"strings"

	"holdfast.internal/internal/services/cloudwatch/cloudwatchadmin"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

// What donePage can report. It displays no free text from its URL, which anyone can craft.
var (
	doneNouns = []string{
		"queue", "topic", "subscription", "bus", "rule", "target", "schedule", "schedule group", "alarm", "alarm actions", "mapping", "function", "redrive",
	}
	doneVerbs = []string{"created", "pending", "updated", "enabled", "disabled", "deleted", "started", "added", "removed", "unchanged"}
)

// doneDetails has the texts that name a queue or topic, and the buttons that lead on to a page below it.
var doneDetails = map[string]struct{ text, label, page string }{
	"queue created":        {"Created the queue NAME.", "Send message", "/send"},
	"queue updated":        {text: "Saved the changes to the queue NAME."},
	"topic created":        {"Created the topic NAME.", "Create subscription", "/subscribe"},
	"topic updated":        {text: "Saved the changes to the topic NAME."},
	"subscription created": {"Subscribed the endpoint to NAME.", "Publish message", "/publish"},
	"subscription pending": {text: "Subscribed the endpoint to NAME. Delivery starts after the endpoint confirms the subscription."},
	"subscription updated": {text: "Saved the changes to the subscription."},
	"mapping created":      {"The mapping consumes the queue NAME.", "Send message", "/send"},
}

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
	next := trouble.Subject{Type: trouble.SubjectType(query.Get("type")), Account: query.Get("account"), Name: query.Get("name")}
	return v.renderDone(query.Get("noun"), query.Get("verb"), next)
}

// savedPage is donePage under the URLs below a queue or topic, to which nodes of earlier releases redirect.
func savedPage(of trouble.SubjectType) func(*request) error {
	return func(v *request) error {
		r := v.httpRequest
		noun, verb, both := strings.Cut(r.FormValue("what"), "-")
		if !both {
			noun, verb = resourceKinds[of].noun, noun
		}
		next := trouble.Subject{Type: of, Account: r.PathValue("account"), Name: r.PathValue("name")}
		if !isQueueOrTopic(next) {
			return errNoPage
		}
		return v.renderDone(noun, verb, next)
	}
}

// isQueueOrTopic reports whether s could name a queue or topic. Every queue name is a valid topic name.
func isQueueOrTopic(s trouble.Subject) bool {
	return (s.Type == trouble.QueueSubject || s.Type == trouble.TopicSubject) && isDigits(s.Account) && sns.ValidateTopicName(s.Name, sns.IsFIFO(s.Name)) == nil
}

// nextStep returns what to do after creating a resource that is useless by itself, or "".
func (v *request) nextStep(change string, s trouble.Subject) (advice string, step action) {
	switch change {
	case "bus created":
		return "Events reach no target until the bus has a rule.", v.createRuleButton(busRef{s.Account, s.Name})
	case "rule created":
		return "The rule delivers nothing until it has a target.", v.addTargetButton(ruleRef{nestedRefOf(s)})
	case "schedule group created":
		step = v.createScheduleButton()
		step.Path = "/schedules/create" + viewQuery{"account": s.Account, "group": s.Name}.With()
		return "You can now create schedules in the group.", step
	case "function added":
		step = action{Label: "Create mapping", Path: "/mappings/create" + viewQuery{"function": s.Name}.With(), Denied: v.mayChangeMappings("Create", "")}
		return "To invoke it, map a queue to it, or make it the target of a rule or schedule.", step
	}
	return "", action{}
}

func (v *request) renderDone(noun, verb string, next trouble.Subject) error {
	kind, known := resourceKinds[next.Type]
	if !known || !slices.Contains(doneNouns, noun) || !slices.Contains(doneVerbs, verb) {
		return errNoPage
	}
	title, link := capitalized(noun)+" "+verb, action{Label: "View " + kind.noun, Path: subjectPath(next), Primary: true}
	frame := view{Template: "done.html", Title: title, Section: kind.section}
	text, buttons := "", actionBar{link}
	advice, step := v.nextStep(noun+" "+verb, next)
	switch details := doneDetails[noun+" "+verb]; {
	case next.Name == "":
		buttons[0].Label, buttons[0].Path = "View "+kind.plural, pathOf(kind.section)
	case advice != "":
		step.Primary, link.Primary = true, false
		text, buttons = advice, actionBar{step, link}
	case isQueueOrTopic(next):
		text = strings.Replace(details.text, "NAME", next.Name, 1)
		frame.Crumbs = []crumb{{capitalized(kind.section), pathOf(kind.section)}, {next.Name, link.Path}}
		if details.label != "" {
			buttons = append(buttons, action{Label: details.label, Path: link.Path + details.page})
		}
	}
	if verb == "unchanged" {
		text = "No value changed, so nothing was saved."
	}
	frame.Data = struct {
		Title, Text string
		Changed     bool
		Actions     actionBar
	}{title, text, verb != "unchanged", buttons}
	return v.render(frame)
}
