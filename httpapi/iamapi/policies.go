package iamapi

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/policy"
)

// policy returns the policy that the request names, after authorizing the action on it.
func (c *call) policy() (*iam.Policy, error) {
	arn := c.required("PolicyArn")
	p, missing := c.policyAt(arn)
	if missing != nil {
		return nil, cmp.Or(c.authorize(c.action, arn, nil), missing)
	}
	if err := c.authorize(c.action, arn, p.Tags); err != nil {
		return nil, err
	}
	return p, nil
}

// policyAt finds a policy of the account, or a built-in policy. The ARN must match exactly, so that an alternative
// spelling cannot bypass a Deny.
func (c *call) policyAt(arn string) (*iam.Policy, error) {
	p := c.Identities.Policy(c.Account, arn[strings.LastIndexByte(arn, '/')+1:])
	if p != nil && p.Account == iam.BuiltInAccount && !slices.Contains(c.Identities.BuiltInFor(c.Account, c.StateVersion), p) {
		p = nil
	}
	if p == nil || p.ARNIn(c.Partition) != arn {
		if p != nil && slices.ContainsFunc(iam.BuiltInPolicies(), func(b *iam.Policy) bool { return b.ARNIn(c.Partition) == arn }) {
			return nil, &Error{iam.NoSuchEntity, "Policy " + arn + " is hidden by the account's own policy " + p.ARNIn(c.Partition) + ". Use that policy, or delete it."}
		}
		if p == nil && strings.HasPrefix(arn, c.Partition.IAM(iam.BuiltInAccount, "policy/")) {
			return nil, &Error{iam.NoSuchEntity, "Policy " + arn + " was not found. Holdfast has only the built-in policies that holdfast policy list shows; remove attachments of others."}
		}
		return nil, iam.Missing(iam.ReasonNoSuchPolicy, arn)
	}
	c.premises = append(c.premises, iam.RequirePolicy{Account: c.Account, Policy: p.Name, ARN: p.ARN(), Tags: p.Tags})
	return p, nil
}

func createPolicy(c *call) error {
	p := &iam.Policy{Account: c.Account, Name: c.required("PolicyName"), Path: c.optional("Path", "/"), Tags: c.readTags(), Version: 1}
	p.Description, _ = c.In.Text("Description")
	document := c.required("PolicyDocument")
	if err := c.authorizeCreation(p.ARNIn(c.Partition), "TagPolicy"); err != nil {
		return err
	}
	if err := checkDocument(document, iam.CheckPolicySize(document), nil); err != nil {
		return err
	}
	made, err := c.update(iam.CreatePolicy{
		Account: c.Account, Policy: p.Name, Path: p.Path, Description: p.Description, Document: document, Tags: p.Tags,
	})
	if err != nil {
		return err
	}
	p.ID, p.Created, p.Updated = made.ID, made.At, made.At
	c.writePolicy(p)
	return nil
}

func getPolicy(c *call) error {
	p, err := c.policy()
	if err != nil {
		return err
	}
	c.writePolicy(p)
	return nil
}

func deletePolicy(c *call) error {
	p, err := c.policy()
	if err != nil {
		return err
	}
	return c.apply(iam.DeletePolicy{Account: c.Account, Policy: p.Name})
}

func listPolicies(c *call) error {
	page, prefix := c.readPage(), c.optional("PathPrefix", "/")
	scope, onlyAttached := c.oneOf("Scope", "All", "All", "AWS", "Local"), c.flag("OnlyAttached")
	if err := c.authorize(c.action, (&iam.Policy{Account: c.Account, Path: prefix}).ARNIn(c.Partition), nil); err != nil {
		return err
	}
	policies, builtIn := c.Identities.Policies(c.Account), c.Identities.BuiltInFor(c.Account, c.StateVersion)
	switch scope {
	case "AWS":
		policies = builtIn
	case "All":
		policies = slices.Concat(policies, builtIn)
	}
	policies = filter(policies, func(p *iam.Policy) bool {
		return strings.HasPrefix(p.Path, prefix) && (!onlyAttached || c.Identities.Attachments(c.Account, p) > 0)
	})
	writeList(c, "Policies", cut(c, page, policies, policyName), c.writePolicySummary)
	return nil
}

func policyName(p *iam.Policy) string { return p.Name }

func (c *call) writePolicy(p *iam.Policy) {
	c.Out.OpenMember("Policy")
	c.writePolicySummary(p)
	if p.Description != "" {
		c.Out.Text("Description", p.Description)
	}
	c.writeAnyTags(p.Tags)
	c.Out.CloseMember("Policy")
}

func (c *call) writePolicySummary(p *iam.Policy) {
	c.Out.Text("PolicyName", p.Name)
	c.Out.Text("PolicyId", p.ID)
	c.Out.Text("Arn", p.ARNIn(c.Partition))
	c.Out.Text("Path", p.Path)
	c.Out.Text("DefaultVersionId", versionID(p.Version))
	c.Out.Int("AttachmentCount", int64(c.Identities.Attachments(c.Account, p)))
	c.Out.Int("PermissionsBoundaryUsageCount", 0)
	c.Out.Bool("IsAttachable", true)
	c.writeTime("CreateDate", p.Created)
	c.writeTime("UpdateDate", p.Updated)
}

// checkDocument runs the policy checks that the state machine leaves to the proposer. tooLarge is the result of the
// size check, and old is the policy being replaced, or nil.
func checkDocument(document string, tooLarge *iam.Error, old *iam.Policy) error {
	if tooLarge != nil {
		return tooLarge
	}
	if _, err := policy.ParseNewIdentity(document, old); err != nil {
		return &Error{malformedPolicy, err.Error()}
	}
	return nil
}

// writeDocument percent-encodes a policy per RFC 3986, as AWS does, because botocore does not decode + as a space.
func (c *call) writeDocument(name, document string) {
	c.Out.Text(name, strings.ReplaceAll(url.QueryEscape(document), "+", "%20"))
}
