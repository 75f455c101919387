package iamapi

import (
	"strings"

	"holdfast.internal/iam"
)

func putUserPolicy(c *call) error {
	name, document := c.required("PolicyName"), c.required("PolicyDocument")
	u, err := c.user()
	if err != nil {
		return err
	}
	if err := checkDocument(document, iam.CheckInlineSize(u.Name, document), u.InlinePolicy(name)); err != nil {
		return err
	}
	return c.apply(iam.PutUserPolicy{Account: c.Account, User: u.Name, Policy: name, Document: document})
}

func getUserPolicy(c *call) error {
	name := c.required("PolicyName")
	u, err := c.user()
	if err != nil {
		return err
	}
	p := u.InlinePolicy(name)
	if p == nil {
		return iam.Missing(iam.ReasonNoSuchUserPolicy, name)
	}
	c.Out.Text("UserName", u.Name)
	c.Out.Text("PolicyName", p.Name)
	c.writeDocument("PolicyDocument", p.Document)
	return nil
}

func deleteUserPolicy(c *call) error {
	name := c.required("PolicyName")
	u, err := c.user()
	if err != nil {
		return err
	}
	return c.apply(iam.DeleteUserPolicy{Account: c.Account, User: u.Name, Policy: name})
}

func listUserPolicies(c *call) error {
	page := c.readPage()
	u, err := c.user()
	if err != nil {
		return err
	}
	policies, list := cut(c, page, u.Inline, policyName), members("PolicyNames")
	c.Out.OpenList(list)
	for _, p := range policies {
		c.Out.Item(list, p.Name)
	}
	c.Out.CloseList(list)
	return nil
}

// attachment returns the user and the policy that the request names. The action is authorized on the user.
func (c *call) attachment() (*iam.User, *iam.Policy, error) {
	c.conditions.PolicyARN = c.required("PolicyArn")
	u, err := c.user()
	if err != nil {
		return nil, nil, err
	}
	p, err := c.policyAt(c.conditions.PolicyARN)
	return u, p, err
}

func attachUserPolicy(c *call) error {
	u, p, err := c.attachment()
	if err != nil {
		return err
	}
	return c.apply(iam.AttachPolicy{Account: c.Account, User: u.Name, Policy: p.Name})
}

func detachUserPolicy(c *call) error {
	u, p, err := c.attachment()
	if err != nil {
		return err
	}
	return c.apply(iam.DetachPolicy{Account: c.Account, User: u.Name, Policy: p.Name})
}

func listAttachedUserPolicies(c *call) error {
	page, prefix := c.readPage(), c.optional("PathPrefix", "/")
	u, err := c.user()
	if err != nil {
		return err
	}
	var policies []*iam.Policy
	for _, name := range u.Attached {
		if p := c.Identities.Policy(c.Account, name); strings.HasPrefix(p.Path, prefix) {
			policies = append(policies, p)
		}
	}
	writeList(c, "AttachedPolicies", cut(c, page, policies, policyName), func(p *iam.Policy) {
		c.Out.Text("PolicyName", p.Name)
		c.Out.Text("PolicyArn", p.ARNIn(c.Partition))
	})
	return nil
}
