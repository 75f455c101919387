package iamapi

import (
	"cmp"
	"slices"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/iam"
	"holdfast.internal/policy"
)

// declaration collects the changes of DeclareRole.
type declaration struct {
	*call
	role    *iam.Role // before the changes
	changes []iam.Change
}

// declareRole creates a role, or replaces its settings and policies and adds tags, in one atomic update. AWS has no such
// action, but any sequence of its actions passes through roles that allow what neither the old nor the new one does.
//
// It takes the parameters of CreateRole, the map InlinePolicies and the list PolicyArns. It has no permission of its own:
// the caller needs that of each action that it stands for.
func declareRole(c *call) error {
	want := c.readRole()
	inline, _ := c.In.TextMap(wire.Map{Query: "InlinePolicies", Entry: "member", Key: "Key", Value: "Value"})
	attach, _ := c.In.Texts(members("PolicyArns"))
	d := &declaration{call: c, role: c.Identities.Role(c.Account, want.Name)}
	settle := d.updateRole
	if d.role == nil {
		d.role, settle = want, d.createRole
	}
	if err := settle(want); err != nil {
		return err
	}
	if err := cmp.Or(c.rejectBoundary(), checkTrust(want.Trust)); err != nil {
		return err
	}
	if err := d.replaceInline(inline); err != nil {
		return err
	}
	if err := d.replaceAttached(attach); err != nil || len(d.changes) == 0 {
		return err
	}
	_, err := c.Gateway.Update(iam.Update{Changes: slices.Concat(c.premises, d.changes)})
	return err
}

// add authorizes an action on the role, and collects its changes.
func (d *declaration) add(action string, conditions Permission, changes ...iam.Change) error {
	d.conditions, d.changes = conditions, append(d.changes, changes...)
	return d.authorize(action, d.role.ARNIn(d.Partition), d.role.Tags)
}

func (d *declaration) createRole(want *iam.Role) error {
	d.action, d.changes = "CreateRole", []iam.Change{creationOf(want)}
	return d.authorizeCreation(want.ARNIn(d.Partition), "TagRole")
}

func (d *declaration) updateRole(want *iam.Role) (err error) {
	r, tagging := d.role, d.conditions
	d.premises = append(d.premises, iam.RequireRole{Account: r.Account, Role: r.Name, ID: r.ID, Tags: r.Tags, Revision: r.Revision})
	// Even a request that changes nothing confirms a guess of the role and its policies.
	for _, action := range []string{"GetRole", "ListRolePolicies", "GetRolePolicy", "ListAttachedRolePolicies"} {
		if err := d.add(action, Permission{}); err != nil {
			return err
		}
	}
	if r.Path != want.Path {
		return &Error{iam.InvalidInput, "The role has the path " + r.Path + ", which cannot be changed."}
	}
	if !policy.Equal(r.Trust, want.Trust) {
		err = d.add("UpdateAssumeRolePolicy", Permission{}, iam.UpdateRole{Account: r.Account, Role: r.Name, Trust: &want.Trust})
	}
	if err == nil && (r.Description != want.Description || r.MaxSessionSeconds != want.MaxSessionSeconds) {
		err = d.add("UpdateRole", Permission{},
			iam.UpdateRole{Account: r.Account, Role: r.Name, Description: &want.Description, MaxSessionSeconds: &want.MaxSessionSeconds})
	}
	if err == nil && slices.ContainsFunc(want.Tags, func(t iam.Tag) bool { return !slices.Contains(r.Tags, t) }) {
		err = d.add("TagRole", tagging, iam.TagRole{Account: r.Account, Role: r.Name, Set: want.Tags})
	}
	return err
}

// replaceInline deletes before it puts, even a policy that is replaced, because each change must keep within the limits.
func (d *declaration) replaceInline(want []wire.Pair) error {
	r := d.role
	for _, old := range r.Inline {
		deletion := iam.DeleteRolePolicy{Account: r.Account, Role: r.Name, Policy: old.Name}
		if i := slices.IndexFunc(want, func(p wire.Pair) bool { return iam.CompareNames(p.Key, old.Name) == 0 }); i < 0 {
			if err := d.add("DeleteRolePolicy", Permission{}, deletion); err != nil {
				return err
			}
		} else if !policy.Equal(old.Document, want[i].Value) {
			d.changes = append(d.changes, deletion)
		}
	}
	for _, p := range want {
		old := holder{inline: r.Inline}.inlinePolicy(p.Key)
		if old != nil && policy.Equal(old.Document, p.Value) {
			continue
		}
		put := iam.PutRolePolicy{Account: r.Account, Role: r.Name, Policy: p.Key, Document: p.Value}
		if err := cmp.Or(d.add("PutRolePolicy", Permission{}, put), checkDocument(p.Value, iam.CheckRoleInlineSize(r.Name, p.Value), old)); err != nil {
			return err
		}
	}
	return nil
}

func (d *declaration) replaceAttached(want []string) error {
	r := d.role
	var have []string
	for _, name := range r.Attached {
		arn := d.Identities.Policy(r.Account, name).ARNIn(d.Partition)
		if have = append(have, arn); slices.Contains(want, arn) {
			continue
		}
		if err := d.add("DetachRolePolicy", Permission{PolicyARN: arn}, iam.DetachRolePolicy{Account: r.Account, Role: r.Name, Policy: name}); err != nil {
			return err
		}
	}
	for _, arn := range want {
		if slices.Contains(have, arn) {
			continue
		}
		p, missing := d.policyAt(arn)
		if err := cmp.Or(d.add("AttachRolePolicy", Permission{PolicyARN: arn}), missing); err != nil {
			return err
		}
		have, d.changes = append(have, arn), append(d.changes, iam.AttachRolePolicy{Account: r.Account, Role: r.Name, Policy: p.Name})
	}
	return nil
}
