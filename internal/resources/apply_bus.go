package resources

import (
	"cmp"
	"context"
	"slices"
)

// existingBus is a bus as the API describes it.
type existingBus struct{ Arn, Description, KmsKeyIdentifier string }

func (a *applier) applyBus(ctx context.Context, b *bus, o *outcome) error {
	read := func() (have *existingBus, err error) {
		err = a.EventBridge(ctx, "DescribeEventBus", map[string]any{"Name": b.name}, &have)
		return have, err
	}
	create := func() error { return a.EventBridge(ctx, "CreateEventBus", b.request(), nil) }
	return reconcile(a, o, read, create, func(have *existingBus) error {
		found := differences(memberTexts(have), memberTexts(b.settings))
		err := a.write(o, found, func() error {
			// UpdateEventBus keeps omitted members except KmsKeyIdentifier, so send the current key.
			request := map[string]any{"Name": b.name, "Description": b.settings.Description, "KmsKeyIdentifier": have.KmsKeyIdentifier}
			return a.EventBridge(ctx, "UpdateEventBus", request, nil)
		})
		if err != nil {
			return err
		}
		return a.applyTags(o, b.tags, jsonTagger(ctx, a.EventBridge, have.Arn))
	})
}

// existingRule is a rule as the API describes it.
type existingRule struct {
	ruleSettings
	Arn string
}

func (a *applier) applyRule(ctx context.Context, r *rule, o *outcome) error {
	err := requireApplied(a.buses[r.bus], "bus", r.bus)
	for _, t := range r.targets {
		err = cmp.Or(err, a.requireDestination(t.destination))
	}
	if err == nil {
		err = a.applyRuleSettings(ctx, r, o)
	}
	if err == nil && len(r.targets) > 0 {
		err = a.applyTargets(ctx, r, o)
	}
	o.done = err == nil
	return err
}

// applyRuleSettings replaces a rule's whole configuration, as PutRule does. If the file omits State, the current value
// is kept, so that reapplying the file at a restart does not undo DisableRule.
func (a *applier) applyRuleSettings(ctx context.Context, r *rule, o *outcome) error {
	request := r.request()
	put := func() error { return a.EventBridge(ctx, "PutRule", request, nil) }
	read := func() (have *existingRule, err error) {
		err = a.EventBridge(ctx, "DescribeRule", map[string]any{"EventBusName": r.bus, "Name": r.name}, &have)
		return have, err
	}
	return reconcile(a, o, read, put, func(have *existingRule) error {
		request.State, request.Tags = cmp.Or(request.State, have.State), nil
		if err := a.write(o, allDifferences(memberTexts(have.ruleSettings), memberTexts(request.ruleSettings)), put); err != nil {
			return err
		}
		return a.applyTags(o, r.tags, jsonTagger(ctx, a.EventBridge, have.Arn))
	})
}

// targetsPrefix starts the Difference.Name of a target's member: targets.ID.MEMBER.
const targetsPrefix = "targets."

// applyTargets writes all changed targets in one request, because a rate rule fires as soon as it has a target.
func (a *applier) applyTargets(ctx context.Context, r *rule, o *outcome) error {
	if a.DryRun && o.created {
		return nil
	}
	var listed struct{ Targets []targetEntry } // all targets fit in one page
	if err := a.EventBridge(ctx, "ListTargetsByRule", map[string]any{"EventBusName": r.bus, "Rule": r.name}, &listed); err != nil {
		return err
	}
	var found []Difference
	request := targetsRequest{EventBusName: r.bus, Rule: r.name}
	for _, t := range r.targets {
		want := t.entry(a.Scope, a.Account)
		changes := []Difference{{Name: "Arn", To: want.Arn}}
		if i := slices.IndexFunc(listed.Targets, func(e targetEntry) bool { return e.ID == t.id }); i >= 0 {
			changes = allDifferences(memberTexts(listed.Targets[i]), memberTexts(want))
		} else if id := r.undeclaredTarget(listed.Targets, want.Arn); id != "" { // for example, the target's ID was changed in the file
			o.warning = "target " + id + ", which the file does not declare, has the same destination as " + t.id +
				"; remove it with RemoveTargets, or each event arrives twice"
		}
		for _, d := range changes {
			found = append(found, Difference{targetsPrefix + t.id + "." + d.Name, d.From, d.To})
		}
		if len(changes) > 0 {
			request.Targets = append(request.Targets, want)
		}
	}
	return a.write(o, found, func() error { return a.EventBridge(ctx, "PutTargets", request, nil) })
}

// undeclaredTarget returns the ID of an existing target with that ARN which the file does not have, or "".
func (r *rule) undeclaredTarget(existing []targetEntry, arn string) string {
	for _, e := range existing {
		if e.Arn == arn && !slices.ContainsFunc(r.targets, func(t ruleTarget) bool { return t.id == e.ID }) {
			return e.ID
		}
	}
	return ""
}
