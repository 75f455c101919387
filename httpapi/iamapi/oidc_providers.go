package iamapi

import (
	"cmp"
	"net/url"
	"strings"

	"holdfast.internal/iam"
)

// provider returns the OIDC provider that the request names, after authorizing the action on it. The ARN must match
// exactly, so that an alternative spelling cannot bypass a Deny.
func (c *call) provider() (*iam.OIDCProvider, error) {
	arn := c.required("OpenIDConnectProviderArn")
	_, name, _ := strings.Cut(arn, ":oidc-provider/")
	p := c.Identities.OIDCProvider(c.Account, name)
	if p == nil || p.ARNIn(c.Partition) != arn {
		return nil, cmp.Or[error](c.authorize(c.action, arn, nil), iam.Missing(iam.ReasonNoSuchOIDCProvider, arn))
	}
	c.premises = append(c.premises, iam.RequireOIDCProvider{Account: c.Account, Provider: p.Name, Tags: p.Tags})
	return p, c.authorize(c.action, arn, p.Tags)
}

func createProvider(c *call) error {
	issuer := c.required("Url")
	p := &iam.OIDCProvider{Account: c.Account, Name: strings.TrimPrefix(issuer, "https://"), Tags: c.readTags()}
	p.ClientIDs, _ = c.In.Texts(members("ClientIDList"))
	p.Thumbprints, _ = c.In.Texts(members("ThumbprintList"))
	if err := c.authorizeCreation(p.ARNIn(c.Partition), "TagOpenIDConnectProvider"); err != nil {
		return err
	}
	if !isIssuer(issuer) {
		return &Error{iam.InvalidInput, "The URL must begin with https:// and a host, and must not have credentials, a query, a fragment, " +
			"wildcards, spaces or characters outside ASCII. Use the iss claim of the provider's tokens."}
	}
	err := c.apply(iam.CreateOIDCProvider{Account: c.Account, Provider: p.Name, ClientIDs: p.ClientIDs, Thumbprints: p.Thumbprints, Tags: p.Tags})
	if err != nil {
		return err
	}
	c.Out.Text("OpenIDConnectProviderArn", p.ARNIn(c.Partition))
	c.writeAnyTags(p.Tags)
	return nil
}

// isIssuer reports whether text is an issuer identifier (OpenID Connect Core, section 1.2) that policies can name.
func isIssuer(text string) bool {
	u, err := url.Parse(text)
	return err == nil && strings.HasPrefix(text, "https://") && u.Hostname() != "" && u.User == nil &&
		!strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune("?#*", r) })
}

func getProvider(c *call) error {
	p, err := c.provider()
	if err != nil {
		return err
	}
	c.Out.Text("Url", p.Name) // AWS omits the scheme too
	c.writeTexts("ClientIDList", p.ClientIDs)
	c.writeTexts("ThumbprintList", p.Thumbprints)
	c.writeTime("CreateDate", p.Created)
	c.writeAnyTags(p.Tags)
	return nil
}

func (c *call) writeTexts(name string, texts []string) {
	list := members(name)
	c.Out.OpenList(list)
	for _, text := range texts {
		c.Out.Item(list, text)
	}
	c.Out.CloseList(list)
}

func listProviders(c *call) error {
	if err := c.authorize(c.action, (&iam.OIDCProvider{Account: c.Account}).ARNIn(c.Partition), nil); err != nil {
		return err
	}
	writeList(c, "OpenIDConnectProviderList", c.Identities.OIDCProviders(c.Account), func(p *iam.OIDCProvider) {
		c.Out.Text("Arn", p.ARNIn(c.Partition))
	})
	return nil
}

func deleteProvider(c *call) error {
	p, err := c.provider()
	if err != nil {
		return err
	}
	return c.apply(iam.DeleteOIDCProvider{Account: c.Account, Provider: p.Name})
}

func addClientID(c *call) error {
	return updateProvider(c, iam.UpdateOIDCProvider{AddClientID: c.required("ClientID")})
}

func removeClientID(c *call) error {
	return updateProvider(c, iam.UpdateOIDCProvider{RemoveClientID: c.required("ClientID")})
}

func updateThumbprints(c *call) error {
	thumbprints, _ := c.In.Texts(members("ThumbprintList"))
	return updateProvider(c, iam.UpdateOIDCProvider{Thumbprints: &thumbprints})
}

func tagProvider(c *call) error {
	return updateProvider(c, iam.UpdateOIDCProvider{SetTags: c.readTags()})
}

func untagProvider(c *call) error {
	return updateProvider(c, iam.UpdateOIDCProvider{RemoveTags: c.readTagKeys()})
}

func updateProvider(c *call, change iam.UpdateOIDCProvider) error {
	p, err := c.provider()
	if err != nil {
		return err
	}
	change.Account, change.Provider = p.Account, p.Name
	return c.apply(change)
}

func listProviderTags(c *call) error {
	page := c.readPage()
	p, err := c.provider()
	if err != nil {
		return err
	}
	writeList(c, "Tags", cut(c, page, p.Tags, tagKey), c.writeTag)
	return nil
}
