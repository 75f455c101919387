package iamapi

import "holdfast.internal/iam"

func (c *call) readTags() []iam.Tag {
	entries, _ := c.In.Structs(members("Tags"))
	for _, in := range entries {
		key, _ := in.Text("Key")
		value, _ := in.Text("Value")
		c.conditions.RequestTags = append(c.conditions.RequestTags, iam.Tag{Key: key, Value: value})
		c.conditions.TagKeys = append(c.conditions.TagKeys, key)
	}
	if invalid := iam.CheckTags(c.conditions.RequestTags); invalid != nil && c.invalid == nil { // validate the tags before any policy condition evaluates them
		c.invalid = invalid
	}
	return c.conditions.RequestTags
}

func (c *call) readTagKeys() []string {
	c.conditions.TagKeys, _ = c.In.Texts(members("TagKeys"))
	return c.conditions.TagKeys
}

func (k *holderKind) tag(c *call) error { return k.retag(c, c.readTags(), nil) }

func (k *holderKind) untag(c *call) error { return k.retag(c, nil, c.readTagKeys()) }

func (k *holderKind) retag(c *call, set []iam.Tag, remove []string) error {
	h, err := k.find(c)
	if err != nil {
		return err
	}
	return c.apply(k.setTags(c.Account, h.name, set, remove))
}

func (k *holderKind) listTags(c *call) error {
	page := c.readPage()
	h, err := k.find(c)
	if err != nil {
		return err
	}
	writeList(c, "Tags", cut(c, page, h.tags, tagKey), c.writeTag)
	return nil
}

func tagPolicy(c *call) error { return retagPolicy(c, c.readTags(), nil) }

func untagPolicy(c *call) error { return retagPolicy(c, nil, c.readTagKeys()) }

func retagPolicy(c *call, set []iam.Tag, remove []string) error {
	p, err := c.policy()
	if err != nil {
		return err
	}
	return c.apply(iam.TagPolicy{Account: c.Account, Policy: p.Name, Set: set, Remove: remove})
}

func listPolicyTags(c *call) error {
	page := c.readPage()
	p, err := c.policy()
	if err != nil {
		return err
	}
	writeList(c, "Tags", cut(c, page, p.Tags, tagKey), c.writeTag)
	return nil
}

func tagKey(t iam.Tag) string { return t.Key }

func (c *call) writeAnyTags(tags []iam.Tag) {
	if len(tags) > 0 {
		writeList(c, "Tags", tags, c.writeTag)
	}
}

func (c *call) writeTag(t iam.Tag) {
	c.Out.Text("Key", t.Key)
	c.Out.Text("Value", t.Value)
}
