package console

import (
	"net/http"
	"strings"

	"holdfast.internal/internal/services/eventbridge/eventsadmin"
	"holdfast.internal/trouble"
)

// nestedRef identifies a rule of a bus, or a schedule of a group. Neither need exist.
type nestedRef struct{ Account, Parent, Name string }

func nestedRefOf(s trouble.Subject) nestedRef {
	parent, name, _ := strings.Cut(s.Name, "/")
	return nestedRef{s.Account, parent, name}
}

// withNested adapts a page that is about the rule or schedule in the query.
func withNested[T ruleRef | scheduleRef](serve func(*request, T) error) func(*request) error {
	return func(v *request) error {
		query := v.httpRequest.URL.Query()
		n := nestedRefOf(trouble.Subject{Account: query.Get("account"), Name: query.Get("name")})
		if n.Account == "" || n.Parent == "" || n.Name == "" {
			return errNoPage
		}
		return serve(v, T{n})
	}
}

func (n nestedRef) fullName() string { return n.Parent + "/" + n.Name }

// nestedButton returns a button for a page about a rule or schedule, whose form calls an AWS action.
func (v *request) nestedButton(s trouble.Subject, label, path, call string) action {
	return action{Label: label, Path: path + nestedRefOf(s).query(), Denied: v.mayCall(call, s)}
}

func (n nestedRef) query() string {
	return viewQuery{"account": n.Account, "name": n.fullName()}.With()
}

type ruleRef struct{ nestedRef }

func (r ruleRef) bus() busRef { return busRef{r.Account, r.Parent} }

func (r ruleRef) subject() trouble.Subject {
	return trouble.Subject{Type: trouble.RuleSubject, Account: r.Account, Name: r.fullName()}
}

func (r ruleRef) crumbs() []crumb {
	return append(r.bus().crumbs(), crumb{r.Name, subjectPath(r.subject())})
}

func (v *request) readRule(r ruleRef) (rule eventsadmin.Rule, err error) {
	var list eventsadmin.RuleList
	err = v.get(r.bus().route("", nil, "prefix", r.Name, "limit", 1), &list) // a name sorts before those that it is a prefix of
	switch {
	case err != nil:
		return rule, err
	case len(list.Items) == 0 || list.Items[0].Name != r.Name:
		return rule, refusef(http.StatusNotFound, "rule %.64q does not exist on the event bus %s", r.Name, r.Parent)
	case list.Items[0].Withheld:
		return rule, refusef(http.StatusForbidden, "viewing the rule requires the holdfast:Read permission")
	}
	return list.Items[0], nil
}

// ruleTargetView is a target on its rule's page.
type ruleTargetView struct {
	eventsadmin.Target
	Facts   []targetFact
	Redrive *targetRedrive
	Actions actionBar
}

// ruleView is the template data for rule.html.
type ruleView struct {
	eventsadmin.Rule
	liveCells
	Ref              ruleRef
	Flow             *flowView
	Key, Description string
	Shown            []ruleTargetView
	Actions          actionBar
	AddTarget        action
	Trouble, Advice  []findingRow
	Unexamined       error
}

func rulePage(v *request, r ruleRef) error {
	rule, err := v.readRule(r)
	if err != nil {
		return err
	}
	page := &ruleView{Rule: rule, liveCells: newLiveCells(), Ref: r}
	for _, t := range rule.Targets {
		page.Shown = append(page.Shown, ruleTargetView{Target: t, Redrive: v.latestTargetRedrive(t.Target)})
	}
	page.Key = contentKey(rule.Enabled, rule.Pattern, rule.Schedule, rule.NextMS, page.Shown)
	page.add(page.Key, nil)
	page.set("rule", map[string]string{"invocations": number(rule.Invocations), "failed": number(rule.FailedInvocations)})
	if page.Flow, err = v.neighborhood(r.subject()); err != nil {
		return err
	}
	if !v.polled() {
		page.addDetails(v)
	}
	return v.render(view{
		Template: "rule.html", Title: r.Name, Section: "buses", Crumbs: r.bus().crumbs(), Data: page, Flow: page.Flow,
		Every: busesEvery, Live: page.values,
	})
}

// addDetails adds what polls do not need.
func (page *ruleView) addDetails(v *request) {
	r := page.Ref
	page.Description = v.optionalDefinition("events:DescribeRule", r.subject(), r.describe).text("Description")
	page.Actions = actionBar{v.editRuleButton(r), v.changeRuleButton(r, toSwitch(page.Enabled)), v.changeRuleButton(r, toDelete)}
	page.AddTarget = v.addTargetButton(r)
	page.AddTarget.Primary = len(page.Shown) == 0
	definitions := v.optionalDefinition("events:ListTargetsByRule", r.subject(), r.targets)
	for i := range page.Shown {
		t := &page.Shown[i]
		t.Facts = targetFacts(definitions.child(t.ID), ruleTargetGroups)
		t.Actions = append(v.redriveButtons(r.subject(), t.Target.Target, t.Redrive), v.editTargetButton(r, t.ID), v.removeTargetButton(r, t.ID))
	}
	page.Trouble, page.Advice, page.Unexamined = v.findingsAbout(r.subject())
}

func (v *request) findingsAbout(subject trouble.Subject) (urgent, advice []findingRow, err error) {
	return v.targetFindings(viewQuery{"account": subject.Account, "prefix": subject.Name}, func(s trouble.Subject) bool { return s == subject })
}
