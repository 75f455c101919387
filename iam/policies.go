package iam

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/semantics"
)

// Policy is an identity policy. Only its newest version is kept.
type Policy struct {
	Account     string // BuiltInAccount for a built-in policy; empty for an inline policy
	Name        string // unique in the account, ignoring case; see Reserves
	Path        string
	ID          string // unique ID with the prefix ANPA, as in AWS
	Description string
	Document    string // JSON, exactly as submitted
	Legacy      bool   // whether the policy is evaluated with the semantics of earlier releases
	Version     int    // starts at 1
	Created     Time
	Updated     Time
	Tags        []Tag
}

func (p *Policy) key() rowKey { return rowKey{p.Account, p.Name} }

// ARN returns the ARN of a managed (not inline) policy in the "aws" partition.
func (p *Policy) ARN() string { return p.ARNIn(arns.Default) }

// ARNIn returns the ARN of a managed (not inline) policy in the given partition.
func (p *Policy) ARNIn(partition arns.Partition) string {
	return partition.IAM(p.Account, "policy"+p.Path+p.Name)
}

// Policy returns the account's policy or the built-in policy with the given name, or nil if there is none.
func (s *State) Policy(account, name string) *Policy {
	return cmp.Or(s.policies.get(rowKey{account, name}), builtIn.get(rowKey{BuiltInAccount, name}))
}

// Policies returns an account's managed policies, sorted by name. Built-in policies are not included.
func (s *State) Policies(account string) []*Policy { return s.policies.of(account) }

// Attachments returns the number of the account's users and roles that p is attached to.
func (s *State) Attachments(account string, p *Policy) (n int) {
	if p.Account == BuiltInAccount && s.Policy(account, p.Name) != p { // the account's own policy hides a built-in one
		return 0
	}
	for _, r := range s.Roles(account) {
		if slices.Contains(r.Attached, p.Name) {
			n++
		}
	}
	for _, u := range s.Users(account) {
		if slices.Contains(u.Attached, p.Name) {
			n++
		}
	}
	return n
}

// editPolicy replaces a policy with a copy and returns the copy for the caller to modify.
func (d *draft) editPolicy(account, name string) (*Policy, *Error) {
	old := d.Policy(account, name)
	switch {
	case old == nil:
		return nil, Missing(ReasonNoSuchPolicy, name)
	case old.Account == BuiltInAccount:
		return nil, refuse(InvalidInput, ReasonPolicyBuiltIn, old.Name)
	}
	p := *old
	d.policies = d.policies.put(&p)
	return &p, nil
}

// CreatePolicy adds a managed policy. The proposer must have validated the document by parsing it.
type CreatePolicy struct {
	Account, Policy string
	Path            string // defaults to "/"
	Description     string
	Document        string
	Tags            []Tag
}

func (c CreatePolicy) apply(d *draft) *Error {
	path := cmp.Or(c.Path, "/")
	tags, err := retag(nil, c.Tags, nil)
	err = cmp.Or(err, checkName("policyName", c.Policy, maxPolicyName), checkPath(path),
		checkLength("description", c.Description, 0, maxDescription), CheckPolicySize(c.Document), d.needAccount(c.Account))
	switch {
	case err != nil:
		return err
	case d.Reserves(c.Account, c.Policy):
		return refuse(EntityAlreadyExists, ReasonPolicyExists, c.Policy)
	case len(d.Policies(c.Account)) >= maxPolicies:
		return overQuota("PoliciesPerAccount", maxPolicies)
	}
	d.policies = d.policies.put(&Policy{
		Account: c.Account, Name: c.Policy, Path: path, ID: d.mintID("ANPA", rowKey{c.Account, c.Policy}),
		Description: c.Description, Document: c.Document, Version: 1, Created: d.at.Now, Updated: d.at.Now, Tags: tags,
		Legacy: semantics.IsLegacy(d.at.Version),
	})
	return nil
}

// UpdatePolicy replaces the document of a managed policy and increments its version.
type UpdatePolicy struct{ Account, Policy, Document string }

func (c UpdatePolicy) apply(d *draft) *Error {
	p, err := d.editPolicy(c.Account, c.Policy)
	if err := cmp.Or(err, CheckPolicySize(c.Document)); err != nil {
		return err
	}
	p.Document, p.Version, p.Updated = c.Document, p.Version+1, d.at.Now
	p.Legacy = semantics.IsLegacy(d.at.Version)
	d.result.PolicyVersion = p.Version
	for _, u := range d.Users(c.Account) {
		if slices.Contains(u.Attached, p.Name) {
			d.copyUser(u).Revision = d.nextRevision
		}
	}
	for _, r := range d.Roles(c.Account) {
		if slices.Contains(r.Attached, p.Name) {
			d.copyRole(r).Revision = d.nextRevision
		}
	}
	return nil
}

// DeletePolicy removes a managed policy. It fails if the policy is attached to a user or role.
type DeletePolicy struct{ Account, Policy string }

func (c DeletePolicy) apply(d *draft) *Error {
	p, err := d.editPolicy(c.Account, c.Policy)
	switch {
	case err != nil:
		return err
	case d.Attachments(c.Account, p) > 0:
		return refuse(DeleteConflict, ReasonPolicyAttached)
	}
	d.policies = d.policies.remove(p.key())
	return nil
}

// CheckPolicySize rejects a managed policy document that is too large. Proposers call it before parsing the document.
func CheckPolicySize(document string) *Error {
	if documentSize(document) > maxPolicySize {
		return overQuota("PolicySize", maxPolicySize)
	}
	return checkLength("policyDocument", document, 1, maxDocument)
}

// CheckInlineSize rejects an inline policy document that is too large for the user.
func CheckInlineSize(user, document string) *Error {
	return cmp.Or(checkLength("policyDocument", document, 1, maxDocument), checkInlineTotal(user, documentSize(document)))
}

func checkInlineTotal(user string, size int) *Error {
	if size > maxInlineSize {
		return refuse(LimitExceeded, ReasonInlineTooLarge, maxInlineSize, user)
	}
	return nil
}
