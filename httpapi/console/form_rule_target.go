package console

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/eventsadmin"
)

var ruleTargetGroups = []fieldGroup{
	{Legend: "Target", Fields: destinationFields},
	targetFailureGroup,
	{Legend: "Input (instead of the whole event)", Folded: true, Fields: []field{
		{
			Name: "Input", Label: "Constant input", Kind: linesField, MayBeJSON: true,
			Help: "JSON to send. Set only one of the constant input, the input path and the input template.",
		},
		{Name: "InputPath", Label: "Input path", Help: "The part of the event to send, for example $.detail."},
		{
			Name: "InputPathsMap", Label: "Template variables", Kind: documentField, Help: `The input transformer's paths, for example {"id": "$.detail.id"}.`,
			Member: "InputTransformer.InputPathsMap", Type: jsonMember[map[string]string]("the input paths must be a JSON object whose values are strings"),
		},
		{
			Name: "InputTemplate", Label: "Input template", Kind: linesField, Help: `The text to send, for example {"order": <id>}.`,
			Member: "InputTransformer.InputTemplate", Aliases: []string{"InputTransformer.InputTemplate"},
		},
	}},
}

var placeholderField = field{
	Name: "UseRole", Label: "Without a role, use a placeholder", Kind: checkboxField, Parameter: true, Default: "true",
	Help: "With neither, the policy of the queue or function may have to allow the rule. An explicit Deny applies either way.",
}

// notInTargetID matches the characters of a function's name that a target's ID cannot have.
var notInTargetID = regexp.MustCompile(`[^\w.-]`)

// targets returns the rule's targets by ID.
func (r ruleRef) targets(ctx context.Context, a *api) (awsObject, error) {
	var listed struct{ Targets []map[string]any } // all targets fit in one page
	err := a.EventBridge(ctx, "ListTargetsByRule", awsObject{"EventBusName": r.Parent, "Rule": r.Name}, &listed)
	byID := awsObject{}
	for _, t := range listed.Targets {
		byID[awsObject(t).text("Id")] = t
	}
	return byID, err
}

func (r ruleRef) target(id string) objectReader {
	return func(ctx context.Context, a *api) (awsObject, error) {
		targets, err := r.targets(ctx, a)
		if err == nil && targets[id] == nil {
			err = noSuchTarget(id)
		}
		return targets.child(id), err
	}
}

func (r ruleRef) putTarget(ctx context.Context, a *api, t awsObject) error {
	return a.EventBridge(ctx, "PutTargets", awsObject{"EventBusName": r.Parent, "Rule": r.Name, "Targets": []awsObject{t}}, nil)
}

func (r ruleRef) removeTargets(ctx context.Context, a *api, ids ...string) error {
	return unlessMissing(a.EventBridge(ctx, "RemoveTargets", awsObject{"EventBusName": r.Parent, "Rule": r.Name, "Ids": ids}, nil))
}

func noSuchTarget(id string) error {
	return refusef(http.StatusNotFound, "the rule has no target %.64q", id)
}

func (v *request) changeRuleTarget(a *api, f *resourceForm, t awsObject) error {
	if err := v.changeTarget(a, f, t, ruleTargetGroups); err != nil {
		return err
	}
	switch {
	case a.shownRole(t) != "", !f.changed(placeholderField.Name) && !f.changed(roleField.Name):
	case f.value(placeholderField.Name) == "true":
		t["RoleArn"] = a.placeholderARN()
	default:
		delete(t, "RoleArn")
	}
	return nil
}

func (v *request) addTargetButton(r ruleRef) action {
	button := v.nestedButton(r.subject(), "Add target", "/rule/targets/add", "events:PutTargets")
	button.Primary = true
	return button
}

// addTarget does not read the rule for its page, because the node may not have applied the rule's creation yet.
func addTarget(v *request, r ruleRef) error {
	f := formBehind(v.addTargetButton(r), "Add target to "+r.Name, r.Account, r.crumbs())
	f.Groups = f.withRole(ruleTargetGroups, "events", placeholderField)
	f.Groups[0].Fields = append(slices.Clone(destinationFields), field{
		Name: "Id", Label: "Target ID", Parameter: true, Help: "Optional. Unique within the rule. The default is the target's name.",
	})
	f.load(v, nil)
	return f.serve(v, func(a *api) (string, error) {
		ctx, t := v.httpRequest.Context(), awsObject{"RoleArn": a.placeholderARN()}
		if err := v.changeRuleTarget(a, f, t); err != nil {
			return "", err
		}
		name := notInTargetID.ReplaceAllString(target.ParseDestination(t.text("Arn")).Name, "-")
		id := cmp.Or(f.value("Id"), fmt.Sprintf("%.64s", name), "target")
		t["Id"] = id
		return donePath("target", "created", r.subject()), f.putNew(ctx, a, t, newObject{
			read: r.target(id), write: r.putTarget, identity: func(t awsObject) any { return t },
			field: "Id", taken: "the rule already has a target with the ID " + id,
		})
	})
}

func (v *request) editTargetButton(r ruleRef, id string) action {
	button := v.nestedButton(r.subject(), "Edit", "/rule/target/edit", "events:PutTargets")
	button.Path = withParameter(button.Path, "id="+url.QueryEscape(id))
	return button
}

func editTarget(v *request, r ruleRef) error {
	id := v.httpRequest.URL.Query().Get("id")
	f := formBehind(v.editTargetButton(r, id), "Edit target "+id+" of "+r.Name, r.Account, r.crumbs())
	f.Groups = f.withRole(ruleTargetGroups, "events", placeholderField)
	return f.serveEdit(v, objectEdit{
		noun: "target", next: r.subject(), read: r.target(id), write: r.putTarget,
		values: func(a *api, t awsObject) map[string]string {
			values := a.targetValues(t, ruleTargetGroups)
			values[placeholderField.Name] = strconv.FormatBool(t["RoleArn"] != nil)
			return values
		},
		change: func(a *api, t awsObject) error { return v.changeRuleTarget(a, f, t) },
	})
}

func (v *request) removeTargetButton(r ruleRef, id string) action {
	button := v.nestedButton(r.subject(), "Remove…", "/rule/target/remove", "events:RemoveTargets")
	button.Path, button.Danger = withParameter(button.Path, "id="+url.QueryEscape(id)), true
	return button
}

func removeTarget(v *request, r ruleRef) error {
	id := v.httpRequest.URL.Query().Get("id")
	f := formBehind(v.removeTargetButton(r, id), "Remove target "+id+" from "+r.Name, r.Account, r.crumbs())
	rule, err := v.readRule(r)
	if i := slices.IndexFunc(rule.Targets, func(t eventsadmin.Target) bool { return t.ID == id }); i >= 0 {
		f.Intro = "The rule stops delivering to " + destinationLink(rule.Targets[i].ARN).Text + ". " + targetLossText(rule.Targets[i].Pending)
	} else if err = cmp.Or(err, noSuchTarget(id)); v.blocksForm(err) {
		return err
	}
	return f.serve(v, func(a *api) (string, error) {
		return donePath("target", "deleted", r.subject()), r.removeTargets(v.httpRequest.Context(), a, id)
	})
}
