package resources

import (
	"context"
	"maps"
	"slices"

	"holdfast.internal/policy"
)

// inlinePrefix starts the Difference.Name of a role's inline policy: inline.NAME.
const inlinePrefix = "inline."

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

func (a *applier) inlineDifferences(ctx context.Context, r *role) (found []Difference, err error) {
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
		if from, to := unescapeDocument(stored.PolicyDocument), want[name]; from != to && !policy.Equal(from, to) {
			found = append(found, Difference{inlinePrefix + name, from, to})
		}
	}
	return found, nil
}

func (a *applier) attachmentDifferences(ctx context.Context, r *role, want []managedPolicy) (found []Difference, err error) {
	listed, err := a.listIAM(ctx, "ListAttachedRolePolicies", r.parameters())
	if err != nil {
		return nil, err
	}
	lacks := func(list []managedPolicy, p managedPolicy) bool {
		return !slices.ContainsFunc(list, func(other managedPolicy) bool { return other.arn() == p.arn() })
	}
	for _, p := range want {
		if lacks(listed.AttachedPolicies, p) {
			found = append(found, Difference{"attach", "", p.PolicyName})
		}
	}
	for _, p := range listed.AttachedPolicies {
		if lacks(want, p) {
			found = append(found, Difference{"attach", p.PolicyName, ""})
		}
	}
	return found, nil
}
