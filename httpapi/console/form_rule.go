package console

import (
	"context"
	"strings"

	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/trouble"
)

var initialStateField = field{
	Name: "State", Label: "State", Kind: choiceField, Default: "ENABLED", Choices: []choice{{"ENABLED", "Enabled"}, {"DISABLED", "Disabled"}},
}

// ruleGroups returns the fields of a rule. Only rules on the default bus can have a schedule.
func ruleGroups(bus string, details ...field) []fieldGroup {
	trigger := fieldGroup{Legend: "Events", Fields: []field{{
		Name: "EventPattern", Label: "Event pattern", Kind: documentField, Aliases: []string{"event pattern"},
		Help: `JSON that selects the events, for example {"source": ["checkout"]}.`,
	}}}
	if bus == events.DefaultBus {
		trigger.Legend = "Event pattern or schedule"
		trigger.Fields = append(trigger.Fields, field{
			Name: "ScheduleExpression", Label: "Schedule expression",
			Help: "For example rate(5 minutes) or cron(0 9 ? * MON-FRI *), in UTC. A rate fires as soon as the rule gets its first target.",
		})
	}
	return []fieldGroup{{Legend: "Details", Fields: details}, trigger}
}

func (r ruleRef) key() awsObject { return awsObject{"EventBusName": r.Parent, "Name": r.Name} }

func (r ruleRef) describe(ctx context.Context, a *api) (rule awsObject, err error) {
	err = a.EventBridge(ctx, "DescribeRule", r.key(), &rule)
	return rule, err
}

func putRule(ctx context.Context, a *api, rule awsObject) error {
	return a.EventBridge(ctx, "PutRule", rule, nil)
}

func (v *request) createRuleButton(b busRef) action {
	path := "/rules/create" + viewQuery{"account": b.Account, "name": b.Name}.With()
	return action{Label: "Create rule", Path: path, Primary: true, Denied: v.mayCall("events:PutRule", trouble.Subject{Account: b.Account})}
}

func createRule(v *request) error {
	b := v.busRef()
	if _, err := v.readBus(b); v.blocksForm(err) {
		return err
	}
	f := formBehind(v.createRuleButton(b), "Create rule on "+b.Name, b.Account, b.crumbs())
	f.Intro = "A rule selects events. In the next step, you add the targets that receive them."
	f.Groups, f.creates = ruleGroups(b.Name, eventsNameField(64), eventsDescriptionField, initialStateField), true
	f.load(v, nil)
	return f.serve(v, func(a *api) (string, error) {
		ctx, r := v.httpRequest.Context(), ruleRef{nestedRef{b.Account, b.Name, f.value("Name")}}
		rule := r.key()
		if err := f.overlay(a, rule, f.Groups); err != nil {
			return "", err
		}
		return donePath("rule", "created", r.subject()), f.putNew(ctx, a, rule, newObject{
			read: r.describe, write: putRule, identity: func(rule awsObject) any { return rule.fieldValues(a, f.Groups) },
			field: "Name", taken: "a rule named " + r.Name + " already exists on this bus",
		})
	})
}

func (v *request) editRuleButton(r ruleRef) action {
	return v.nestedButton(r.subject(), "Edit", "/rule/edit", "events:PutRule")
}

func editRule(v *request, r ruleRef) error {
	f := formBehind(v.editRuleButton(r), "Edit rule "+r.Name, r.Account, r.crumbs())
	f.Groups = ruleGroups(r.Parent, eventsDescriptionField)
	return f.serveEdit(v, objectEdit{noun: "rule", next: r.subject(), read: r.describe, write: putRule})
}

func (v *request) changeRuleButton(r ruleRef, change stateChange) action {
	return change.button("/rule", r.query(), v.mayCall("events:"+change.verb()+"Rule", r.subject()))
}

func switchRule(v *request, r ruleRef) error {
	if _, err := v.readRule(r); v.blocksForm(err) {
		return err
	}
	change := v.stateChange()
	f := formBehind(v.changeRuleButton(r, change), change.verb()+" rule "+r.Name, r.Account, r.crumbs())
	f.Intro = "A disabled rule matches no new events and does not fire. Its pending deliveries continue."
	return f.serve(v, func(a *api) (string, error) {
		return donePath("rule", change.done(), r.subject()), a.EventBridge(v.httpRequest.Context(), change.verb()+"Rule", r.key(), nil)
	})
}

func deleteRule(v *request, r ruleRef) error {
	rule, err := v.readRule(r)
	if v.blocksForm(err) {
		return err
	}
	f := formBehind(v.changeRuleButton(r, toDelete), "Delete rule "+r.Name, r.Account, r.crumbs())
	ids, pending := []string{}, 0
	for _, t := range rule.Targets {
		ids, pending = append(ids, t.ID), pending+t.Pending
	}
	f.Intro = "The rule has no targets, so nothing else is deleted."
	unconfirmed := f.confirmContents(v, "target", ids)
	if len(ids) > 0 {
		f.Intro = "This also removes " + plural(len(ids), "target") + ": " + strings.Join(ids, ", ") + ". " + targetLossText(pending)
	}
	return f.serve(v, func(a *api) (string, error) {
		ctx, confirmed := v.httpRequest.Context(), strings.Fields(v.httpRequest.PostFormValue("targets"))
		switch {
		case f.Denied != nil: // keep the targets, which the user may be allowed to remove, and let the API deny and audit
		case unconfirmed != nil:
			return "", unconfirmed
		case len(confirmed) > 0:
			if err := r.removeTargets(ctx, a, confirmed...); err != nil {
				return "", err
			}
			f.Applied = []string{"the removal of the targets"}
		}
		return donePath("rule", "deleted", r.bus().subject()), unlessMissing(a.EventBridge(ctx, "DeleteRule", r.key(), nil))
	})
}
