package iam

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/semantics"
)

// PoliciesOf returns all that decide for a user of s: the inline ones, then the attached ones.
func (s *State) PoliciesOf(u *User) []*Policy {
	policies := slices.Clone(u.Inline)
	for _, name := range u.Attached {
		policies = append(policies, s.Policy(u.Account, name))
	}
	return policies
}

// InlinePolicy returns nil if there is none.
func (u *User) InlinePolicy(name string) *Policy {
	return table[*Policy](u.Inline).get(rowKey{name: name})
}

// AttachPolicy attaches a named policy to a user. Twice is as once.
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

// PutUserPolicy adds or replaces an inline policy. Whoever proposes it has parsed the document.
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
