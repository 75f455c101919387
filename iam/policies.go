package iam

import (
	"cmp"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/semantics"
)

// Policy is an identity policy. Only its newest version is kept.
type Policy struct {
	Account     string // BuiltInAccount for one that is built in; empty for an inline one
	Name        string // unique among the account's and the built-in ones, without regard to case
	Path        string
	ID          string // ANPA…
	Description string
	Document    string // JSON, as it was given
	Legacy      bool   // it has the semantics of earlier releases
	Version     int    // from 1
	Created     Time
	Updated     Time
	Tags        []Tag
}

func (p *Policy) key() rowKey { return rowKey{p.Account, p.Name} }

// ARN names a policy that is not inline, in the partition aws.
func (p *Policy) ARN() string { return p.ARNIn(arns.Default) }

// ARNIn names a policy that is not inline, in a partition.
func (p *Policy) ARNIn(partition arns.Partition) string {
	return partition.IAM(p.Account, "policy"+p.Path+p.Name)
}

// Policy returns the account's policy or the built-in one of that name; nil if there is none.
func (s *State) Policy(account, name string) *Policy {
	return cmp.Or(s.policies.get(rowKey{account, name}), builtIn.get(rowKey{BuiltInAccount, name}))
}

// Policies are an account's own, in the order of their names.
func (s *State) Policies(account string) []*Policy { return s.policies.of(account) }

// Attachments is the number of an account's users that p is attached to.
func (s *State) Attachments(account string, p *Policy) (n int) {
	for _, u := range s.Users(account) {
		if slices.Contains(u.Attached, p.Name) {
			n++
		}
	}
	return n
}

// editPolicy replaces a policy by a copy, which the caller may change.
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

// CreatePolicy adds a named policy. Whoever proposes it has parsed the document.
type CreatePolicy struct {
	Account, Policy string
	Path            string // empty: "/"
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
	case d.Policy(c.Account, c.Policy) != nil:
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

// UpdatePolicy replaces the document of a named policy by its next version.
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
	return nil
}

// DeletePolicy removes a named policy that is attached to nobody.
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

// BuiltInAccount stands in the ARNs of the policies that every account has.
const BuiltInAccount = "aws"

// builtIn are AWS's managed policies of the same names, as far as they concern the services
// here. Apply knows their names, so another one needs a new state version.
var builtIn = table[*Policy]{
	allowing("AdministratorAccess", "ANPABUILTINADMINISTRA", "*"),
	allowing("AmazonSNSFullAccess", "ANPABUILTINSNSFULLACC", "sns:*"),
	allowing("AmazonSNSReadOnlyAccess", "ANPABUILTINSNSREADONL", "sns:Get*", "sns:List*", "sns:CheckIfPhoneNumberIsOptedOut"),
	allowing("AmazonSQSFullAccess", "ANPABUILTINSQSFULLACC", "sqs:*"),
	allowing("AmazonSQSReadOnlyAccess", "ANPABUILTINSQSREADONL", "sqs:GetQueueAttributes", "sqs:GetQueueUrl",
		"sqs:ListDeadLetterSourceQueues", "sqs:ListQueues", "sqs:ListMessageMoveTasks", "sqs:ListQueueTags"),
}

// BuiltInPolicies are in the order of their names. Nobody may change them.
func BuiltInPolicies() []*Policy { return builtIn }

func allowing(name, id string, actions ...string) *Policy {
	document := `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["` + strings.Join(actions, `","`) + `"],"Resource":"*"}]}`
	return &Policy{Account: BuiltInAccount, Name: name, Path: "/", ID: id, Document: document, Version: 1}
}

// CheckPolicySize rejects the document of a named policy that is too large. Whoever proposes one
// calls it before parsing.
func CheckPolicySize(document string) *Error {
	if documentSize(document) > maxPolicySize {
		return overQuota("PolicySize", maxPolicySize)
	}
	return checkLength("policyDocument", document, 1, maxDocument)
}

// CheckInlineSize is CheckPolicySize for an inline policy of a user.
func CheckInlineSize(user, document string) *Error {
	return cmp.Or(checkLength("policyDocument", document, 1, maxDocument), checkInlineTotal(user, documentSize(document)))
}

func checkInlineTotal(user string, size int) *Error {
	if size > maxInlineSize {
		return refuse(LimitExceeded, ReasonInlineTooLarge, maxInlineSize, user)
	}
	return nil
}
