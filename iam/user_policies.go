package iam

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/semantics"
)

// PoliciesOf returns all policies that apply to u, a user of s: inline policies first, then attached policies.
func (s *State) PoliciesOf(u *User) []*Policy { return s.withAttached(u.Account, u.Inline, u.Attached) }

func (s *State) withAttached(account string, inline []*Policy, attached []string) []*Policy {
	policies := slices.Clone(inline)
	for _, name := range attached {
		policies = append(policies, s.Policy(account, name))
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
	return d.attach(&u.Attached, c.Account, c.Policy, "PoliciesPerUser")
}

// attach adds a managed policy to the sorted list of a user or role.
func (d *draft) attach(attached *[]string, account, name, quota string) *Error {
	p := d.Policy(account, name)
	if p == nil {
		return Missing(ReasonNoSuchPolicy, name)
	}
	if i, found := slices.BinarySearchFunc(*attached, p.Name, CompareNames); !found {
		*attached = slices.Insert(*attached, i, p.Name)
	}
	if len(*attached) > maxAttached {
		return overQuota(quota, maxAttached)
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
	return detach(&u.Attached, c.Policy, Missing(ReasonNotAttached, c.Policy))
}

func detach(attached *[]string, name string, notAttached *Error) *Error {
	i, found := slices.BinarySearchFunc(*attached, name, CompareNames)
	if !found {
		return notAttached
	}
	*attached = slices.Delete(*attached, i, i+1)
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
	return checkInlineTotal(u.Name, totalSize(u.Inline))
}

func totalSize(policies []*Policy) (size int) {
	for _, p := range policies {
		size += documentSize(p.Document)
	}
	return size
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
