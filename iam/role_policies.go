package iam

import (
	"cmp"
	"slices"
)

// PoliciesOfRole is like PoliciesOf, for a role.
func (s *State) PoliciesOfRole(r *Role) []*Policy {
	return s.withAttached(r.Account, r.Inline, r.Attached)
}

// InlinePolicy returns the role's inline policy with the given name, or nil if there is none.
func (r *Role) InlinePolicy(name string) *Policy {
	return table[*Policy](r.Inline).get(rowKey{name: name})
}

// AttachRolePolicy attaches a managed policy to a role. It is idempotent.
type AttachRolePolicy struct{ Account, Role, Policy string }

func (c AttachRolePolicy) apply(d *draft) *Error {
	r, err := d.editRole(c.Account, c.Role)
	if err != nil {
		return err
	}
	return d.attach(&r.Attached, c.Account, c.Policy, "PoliciesPerRole")
}

// DetachRolePolicy undoes AttachRolePolicy.
type DetachRolePolicy struct{ Account, Role, Policy string }

func (c DetachRolePolicy) apply(d *draft) *Error {
	r, err := d.editRole(c.Account, c.Role)
	if err != nil {
		return err
	}
	i, found := slices.BinarySearchFunc(r.Attached, c.Policy, CompareNames)
	if !found {
		return Missing(ReasonNotAttachedToRole, c.Policy)
	}
	r.Attached = slices.Delete(r.Attached, i, i+1)
	return nil
}

// PutRolePolicy adds or replaces an inline policy. The proposer must have validated the document by parsing it.
type PutRolePolicy struct{ Account, Role, Policy, Document string }

func (c PutRolePolicy) apply(d *draft) *Error {
	r, err := d.editRole(c.Account, c.Role)
	if err := cmp.Or(checkName("policyName", c.Policy, maxPolicyName), checkLength("policyDocument", c.Document, 1, maxDocument), err); err != nil {
		return err
	}
	r.Inline = table[*Policy](r.Inline).put(&Policy{Name: c.Policy, Document: c.Document})
	return checkRoleInlineTotal(r.Name, totalSize(r.Inline))
}

// CheckRoleInlineSize is like CheckInlineSize, for a role.
func CheckRoleInlineSize(role, document string) *Error {
	return cmp.Or(checkLength("policyDocument", document, 1, maxDocument), checkRoleInlineTotal(role, documentSize(document)))
}

func checkRoleInlineTotal(role string, size int) *Error {
	if size > maxRoleInlineSize {
		return refuse(LimitExceeded, ReasonRoleInlineTooLarge, maxRoleInlineSize, role)
	}
	return nil
}

// DeleteRolePolicy removes an inline policy.
type DeleteRolePolicy struct{ Account, Role, Policy string }

func (c DeleteRolePolicy) apply(d *draft) *Error {
	r, err := d.editRole(c.Account, c.Role)
	switch {
	case err != nil:
		return err
	case r.InlinePolicy(c.Policy) == nil:
		return Missing(ReasonNoSuchRolePolicy, c.Policy)
	}
	r.Inline = table[*Policy](r.Inline).remove(rowKey{name: c.Policy})
	return nil
}
