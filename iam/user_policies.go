package iam

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/semantics"
)

// PoliciesOf returns all policies that apply to u, a user of s: inline policies first, then attached policies.
func (s *State) PoliciesOf(u *User) []*Policy {
	policies := slices.Clone(u.Inline)
	for _, name := range u.Attached {
		policies = append(policies, s.Policy(u.Account, name))
	}
	return policies
}

// InlinePolicy returns the user's inline policy with the given name, or nil if there is none.
func (u *User) InlinePolicy(name string) *Policy {
	return table[*Policy](u.Inline).get(rowKey{name: name})
}

// AttachPolicy attaches a managed policy to a user. It is idempotent.
type AttachPolicy struct{ Account, User, Policy string }

func (c AttachPolicy) apply(d *draft) *Error {
	u, err := d.editUser(c.Account, c.User)
	if err != nil {
		return err
	}
	p := d.Policy(c.Account, c.Policy)
	if p == nil {
		return Missing(ReasonNoSuchPolicy, c.Policy)
	}
	if i, found := slices.BinarySearchFunc(u.Attached, p.Name, CompareNames); !found {
		u.Attached = slices.Insert(u.Attached, i, p.Name)
	}
	if len(u.Attached) > maxAttached {
		return overQuota("PoliciesPerUser", maxAttached)
	}
	return nil
}

// DetachPolicy undoes AttachPolicy.
type DetachPolicy struct{ Account, User, Policy string }

func (c DetachPolicy) apply(d *draft) *Error {
	u, err := d.editUser(c.Account, c.User)
	if err != nil {
		return err
	}
	i, found := slices.BinarySearchFunc(u.Attached, c.Policy, CompareNames)
	if !found {
		return Missing(ReasonNotAttached, c.Policy)
	}
	u.Attached = slices.Delete(u.Attached, i, i+1)
	return nil
}

// PutUserPolicy adds or replaces an inline policy. The proposer must have validated the document by parsing it.
type PutUserPolicy struct{ Account, User, Policy, Document string }

func (c PutUserPolicy) apply(d *draft) *Error {
	u, err := d.editUser(c.Account, c.User)
	if err := cmp.Or(checkName("policyName", c.Policy, maxPolicyName), checkLength("policyDocument", c.Document, 1, maxDocument), err); err != nil {
		return err
	}
	u.Inline = table[*Policy](u.Inline).put(&Policy{Name: c.Policy, Document: c.Document, Legacy: semantics.IsLegacy(d.at.Version)})
	size := 0
	for _, p := range u.Inline {
		size += documentSize(p.Document)
	}
	return checkInlineTotal(u.Name, size)
}

// DeleteUserPolicy removes an inline policy.
type DeleteUserPolicy struct{ Account, User, Policy string }

func (c DeleteUserPolicy) apply(d *draft) *Error {
	u, err := d.editUser(c.Account, c.User)
	switch {
	case err != nil:
		return err
	case u.InlinePolicy(c.Policy) == nil:
		return Missing(ReasonNoSuchUserPolicy, c.Policy)
	}
	u.Inline = table[*Policy](u.Inline).remove(rowKey{name: c.Policy})
	return nil
}
