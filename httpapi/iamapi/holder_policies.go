package iamapi

import (
	"strings"

	"holdfast.internal/iam"
)

func (k *holderKind) putPolicy(c *call) error {
	name, document := c.required("PolicyName"), c.required("PolicyDocument")
	h, err := k.find(c)
	if err != nil {
		return err
	}
	if err := checkDocument(document, k.checkInlineSize(h.name, document), h.inlinePolicy(name)); err != nil {
		return err
	}
	return c.apply(k.put(c.Account, h.name, name, document))
}

func (k *holderKind) getPolicy(c *call) error {
	name := c.required("PolicyName")
	h, err := k.find(c)
	if err != nil {
		return err
	}
	p := h.inlinePolicy(name)
	if p == nil {
		return iam.Missing(k.noSuchPolicy, name)
	}
	c.Out.Text(k.parameter, h.name)
	c.Out.Text("PolicyName", p.Name)
	c.writeDocument("PolicyDocument", p.Document)
	return nil
}

func (k *holderKind) deletePolicy(c *call) error {
	name := c.required("PolicyName")
	h, err := k.find(c)
	if err != nil {
		return err
	}
	return c.apply(k.remove(c.Account, h.name, name))
}

func (k *holderKind) listPolicies(c *call) error {
	page := c.readPage()
	h, err := k.find(c)
	if err != nil {
		return err
	}
	policies, list := cut(c, page, h.inline, policyName), members("PolicyNames")
	c.Out.OpenList(list)
	for _, p := range policies {
		c.Out.Item(list, p.Name)
	}
	c.Out.CloseList(list)
	return nil
}

// attachment returns the holder and the policy that the request names. The action is authorized on the holder.
func (k *holderKind) attachment(c *call) (holder, *iam.Policy, error) {
	c.conditions.PolicyARN = c.required("PolicyArn")
	h, err := k.find(c)
	if err != nil {
		return h, nil, err
	}
	p, err := c.policyAt(c.conditions.PolicyARN)
	return h, p, err
}

func (k *holderKind) attachPolicy(c *call) error {
	h, p, err := k.attachment(c)
	if err != nil {
		return err
	}
	return c.apply(k.attach(c.Account, h.name, p.Name))
}

func (k *holderKind) detachPolicy(c *call) error {
	h, p, err := k.attachment(c)
	if err != nil {
		return err
	}
	return c.apply(k.detach(c.Account, h.name, p.Name))
}

func (k *holderKind) listAttachedPolicies(c *call) error {
	page, prefix := c.readPage(), c.optional("PathPrefix", "/")
	h, err := k.find(c)
	if err != nil {
		return err
	}
	var policies []*iam.Policy
	for _, name := range h.attached {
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
