package resources

import (
	"context"
	"maps"
	"net/url"
	"slices"

	"holdfast.internal/policy"
)

// inlinePrefix starts the Difference.Name of a role's inline policy: inline.NAME.
const inlinePrefix = "inline."

// policyChange is one request that changes the policies of a role.
type policyChange struct {
	Difference
	action string
	in     url.Values
}

func (c policyChange) removes() bool { return c.To == "" }

// policiesToAttach looks up the managed policies that the file attaches to a role.
func (a *applier) policiesToAttach(r *role) (found []managedPolicy, err error) {
	for _, declared := range r.attach {
		all, err := a.managedPolicies()
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(all.Policies, func(p managedPolicy) bool { return p.is(declared) })
		if i < 0 {
			return nil, rejectionError("policy " + quote(declared) + " does not exist; see holdfast policy list")
		}
		if !slices.Contains(found, all.Policies[i]) {
			found = append(found, all.Policies[i])
		}
	}
	return found, nil
}

// applyRolePolicies adds the new policies before it removes the old ones, so that a delivery that both allow is never
// denied in between. Only if the role cannot hold both do the old ones go first.
func (a *applier) applyRolePolicies(ctx context.Context, r *role, o *outcome, attach []managedPolicy) error {
	inline, err := a.inlineChanges(ctx, r)
	if err != nil {
		return err
	}
	attached, err := a.attachmentChanges(ctx, r, attach)
	if err != nil {
		return err
	}
	var additions, removals, postponed []policyChange
	for _, c := range slices.Concat(inline, attached) {
		if c.removes() {
			removals = append(removals, c)
		} else {
			additions = append(additions, c)
		}
	}
	for _, c := range additions {
		if err := a.changePolicy(ctx, o, c); errorCode(err) == "LimitExceeded" {
			postponed = append(postponed, c)
		} else if err != nil {
			return err
		}
	}
	if o.oldGrants = nil; postponed == nil {
		o.oldGrants = slices.DeleteFunc(slices.Clone(removals), func(c policyChange) bool { return !c.isGrant() })
		removals = slices.DeleteFunc(removals, policyChange.isGrant)
	}
	for _, c := range slices.Concat(removals, postponed) {
		if err := a.changePolicy(ctx, o, c); err != nil {
			return err
		}
	}
	return nil
}

func (a *applier) changePolicy(ctx context.Context, o *outcome, c policyChange) error {
	return a.write(o, []Difference{c.Difference}, func() error {
		err := a.IAM(ctx, c.action, c.in, nil)
		if c.removes() { // another caller may be applying the same file
			return ignoreNoSuchEntity(err)
		}
		return err
	})
}

func (a *applier) inlineChanges(ctx context.Context, r *role) (changes []policyChange, err error) {
	have, err := a.listIAM(ctx, "ListRolePolicies", r.parameters())
	if err != nil {
		return nil, err
	}
	want := a.inlinePolicies(r)
	declared := slices.Sorted(maps.Keys(want))
	undeclared := slices.DeleteFunc(have.PolicyNames, func(name string) bool { return hasFold(declared, name) })
	for _, name := range slices.Concat(declared, undeclared) {
		var stored struct{ PolicyDocument string }
		if err := ignoreNoSuchEntity(a.IAM(ctx, "GetRolePolicy", r.parameters("PolicyName", name), &stored)); err != nil {
			return nil, err
		}
		switch d := (Difference{inlinePrefix + name, unescapeDocument(stored.PolicyDocument), want[name]}); {
		case d.From == d.To || policy.Equal(d.From, d.To):
		case d.To == "":
			changes = append(changes, policyChange{d, "DeleteRolePolicy", r.parameters("PolicyName", name)})
		default:
			changes = append(changes, policyChange{d, "PutRolePolicy", r.parameters("PolicyName", name, "PolicyDocument", d.To)})
		}
	}
	return changes, nil
}

func (a *applier) attachmentChanges(ctx context.Context, r *role, want []managedPolicy) (changes []policyChange, err error) {
	listed, err := a.listIAM(ctx, "ListAttachedRolePolicies", r.parameters())
	if err != nil {
		return nil, err
	}
	lacks := func(list []managedPolicy, p managedPolicy) bool {
		return !slices.ContainsFunc(list, func(other managedPolicy) bool { return other.arn() == p.arn() })
	}
	for _, p := range want {
		if lacks(listed.AttachedPolicies, p) {
			changes = append(changes, policyChange{Difference{"attach", "", p.PolicyName}, "AttachRolePolicy", r.parameters("PolicyArn", p.arn())})
		}
	}
	for _, p := range listed.AttachedPolicies {
		if lacks(want, p) {
			changes = append(changes, policyChange{Difference{"attach", p.PolicyName, ""}, "DetachRolePolicy", r.parameters("PolicyArn", p.arn())})
		}
	}
	return changes, nil
}
