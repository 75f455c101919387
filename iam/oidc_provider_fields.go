package iam

import "holdfast.internal/pure/fields"

func providerFields(f *fields.Walk, p OIDCProvider) OIDCProvider {
	p.Account = f.Text(p.Account)
	p.Name = f.Text(p.Name)
	p.Created = fields.Time(f, p.Created)
	p.ClientIDs = textsFields(f, p.ClientIDs)
	p.Thumbprints = textsFields(f, p.Thumbprints)
	p.Tags = fields.Ascending(f, p.Tags, compareRows, fields.Tag)
	p.Keys = providerKeysFields(f, p.Keys)
	return p
}

func textsFields(f *fields.Walk, texts []string) []string {
	return fields.Slice(f, texts, (*fields.Walk).Text)
}

func providerKeysFields(f *fields.Walk, keys []OIDCKey) []OIDCKey {
	return fields.Slice(f, keys, func(f *fields.Walk, k OIDCKey) OIDCKey {
		return OIDCKey{f.Text(k.ID), f.Text(k.Algorithm), f.Text(k.JWK)}
	})
}

func (c CreateOIDCProvider) walk(f *fields.Walk) Change {
	return CreateOIDCProvider{
		f.Text(c.Account), f.Text(c.Provider), textsFields(f, c.ClientIDs), textsFields(f, c.Thumbprints), fields.Slice(f, c.Tags, fields.Tag),
	}
}

func (c UpdateOIDCProvider) walk(f *fields.Walk) Change {
	return UpdateOIDCProvider{
		f.Text(c.Account), f.Text(c.Provider), f.Text(c.AddClientID), f.Text(c.RemoveClientID), fields.Slice(f, c.SetTags, fields.Tag),
		textsFields(f, c.RemoveTags), fields.Optional(f, c.Thumbprints, textsFields), fields.Optional(f, c.Keys, providerKeysFields),
	}
}

func (c DeleteOIDCProvider) walk(f *fields.Walk) Change {
	return DeleteOIDCProvider{f.Text(c.Account), f.Text(c.Provider)}
}

func (c RequireOIDCProvider) walk(f *fields.Walk) Change {
	return RequireOIDCProvider{f.Text(c.Account), f.Text(c.Provider), fields.Slice(f, c.Tags, fields.Tag)}
}
