package iam

import (
	"cmp"
)

// PoliciesOfRole is like PoliciesOf, for a role.
func (s *State) PoliciesOfRole(r *Role) []*Policy {
	return s.withAttached(r.Account, r.Inline, r.Attached)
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
	return detach(&r.Attached, c.Policy, Missing(ReasonNotAttachedToRole, c.Policy))
}

// PutRolePolicy adds or replaces an inline policy. The proposer must have validated the document by parsing it.
type PutRolePolicy struct{ Account, Role, Policy, Document string }

func (c PutRolePolicy) apply(d *draft) *Error {
	r, err := d.editRole(c.Account, c.Role)
	if err := cmp.Or(checkName("policyName", c.Policy, maxPolicyName), checkLength("policyDocument", c.Document, 1, maxDocument), err); err != nil {
		return err
	}
	r.Inline = table[*Policy](r.Inline).put(&Policy{Name: c.Policy, Document: c.Document})
	return checkRoleInlineTotal(r.Name, r.Inline...)
}

// CheckRoleInlineSize is like CheckInlineSize, for a role.
func CheckRoleInlineSize(role, document string) *Error {
	return cmp.Or(checkLength("policyDocument", document, 1, maxDocument), checkRoleInlineTotal(role, &Policy{Document: document}))
}

func checkRoleInlineTotal(role string, policies ...*Policy) *Error {
	bytes := 0
	for _, p := range policies {
		bytes += len(p.Document)
	}
	switch {
	case totalSize(policies) > maxRoleInlineSize:
		return refuse(LimitExceeded, ReasonRoleInlineTooLarge, maxRoleInlineSize, role)
	case bytes > maxRoleInlineBytes:
		return overQuota("InlinePolicyBytesPerRoleIncludingWhiteSpace", maxRoleInlineBytes)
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
	case table[*Policy](r.Inline).get(rowKey{name: c.Policy}) == nil:
		return Missing(ReasonNoSuchRolePolicy, c.Policy)
	}
	r.Inline = table[*Policy](r.Inline).remove(rowKey{name: c.Policy})
	return nil
}
