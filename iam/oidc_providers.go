package iam

import (
	"cmp"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
)

// Limits of OIDC providers. Those on keys have no counterpart in AWS.
const (
	maxProviders    = 100 // per account
	maxProviderName = 255 - len("https://")
	maxClientIDs    = 100
	maxClientID     = 255
	maxThumbprints  = 5
	thumbprintSize  = 40
	maxProviderKeys = 128 << 10 // bytes in all stored keys of a provider
)

// OIDCProvider is an OpenID Connect issuer whose tokens the trust policies of one account can admit.
type OIDCProvider struct {
	Account     string
	Name        string // the issuer's URL without https://; unique in the account, ignoring case and a trailing slash
	Created     Time
	ClientIDs   []string  // accepted audiences, sorted
	Thumbprints []string  // stored for clients that compare them; they establish no trust
	Tags        []Tag     // sorted by key
	Keys        []OIDCKey // if there are any, they replace discovery
}

// OIDCKey is a public key that verifies an issuer's tokens.
type OIDCKey struct {
	ID, Algorithm string // the kid and alg of the key; either may be empty
	JWK           string
}

func providerKey(account, name string) rowKey { return rowKey{account, strings.TrimSuffix(name, "/")} }

func (p *OIDCProvider) key() rowKey { return providerKey(p.Account, p.Name) }

// ARNIn returns the provider's ARN in the given partition.
func (p *OIDCProvider) ARNIn(partition arns.Partition) string {
	return partition.IAM(p.Account, "oidc-provider/"+p.Name)
}

// OIDCProvider returns the account's provider with the given name, or nil. It ignores a trailing slash, but not case:
// URLs whose paths differ in case can belong to different issuers.
func (s *State) OIDCProvider(account, name string) *OIDCProvider {
	k := providerKey(account, name)
	if p := s.providers.get(k); p != nil && p.key() == k {
		return p
	}
	return nil
}

// OIDCProviders returns the providers of an account, sorted by name.
func (s *State) OIDCProviders(account string) []*OIDCProvider { return s.providers.of(account) }

func (d *draft) putProvider(p *OIDCProvider) *Error {
	p.ClientIDs = slices.Compact(slices.Sorted(slices.Values(p.ClientIDs)))
	switch {
	case len(p.ClientIDs) > maxClientIDs:
		return overQuota("ClientIdsPerOpenIdConnectProvider", maxClientIDs)
	case len(p.Thumbprints) > maxThumbprints:
		return overQuota("ThumbprintsPerOpenIdConnectProvider", maxThumbprints)
	case p.keysMemory() > maxProviderKeys:
		return overQuota("KeyBytesPerOpenIdConnectProvider", maxProviderKeys)
	}
	err := checkLength("url", p.Name, 1, maxProviderName)
	for _, id := range p.ClientIDs {
		err = cmp.Or(err, checkLength("clientID", id, 1, maxClientID))
	}
	for _, thumbprint := range p.Thumbprints {
		err = cmp.Or(err, checkLength("thumbprint", thumbprint, thumbprintSize, thumbprintSize))
	}
	d.providers = d.providers.put(p)
	return err
}

func (p *OIDCProvider) keysMemory() (n int) {
	for _, k := range p.Keys {
		n += 3*stringMemory + len(k.ID) + len(k.Algorithm) + len(k.JWK)
	}
	return n
}

func (p *OIDCProvider) memory() int {
	n := providerMemory + len(p.Name) + tagsMemory(p.Tags) + p.keysMemory()
	for _, text := range slices.Concat(p.ClientIDs, p.Thumbprints) {
		n += stringMemory + len(text)
	}
	return n
}

// CreateOIDCProvider adds a provider. The proposer must have checked that its name is part of a valid URL.
type CreateOIDCProvider struct {
	Account, Provider      string
	ClientIDs, Thumbprints []string
	Tags                   []Tag
}

func (c CreateOIDCProvider) apply(d *draft) *Error {
	tags, err := retag(nil, c.Tags, nil)
	p := &OIDCProvider{Account: c.Account, Name: c.Provider, Created: d.at.Now, ClientIDs: c.ClientIDs, Thumbprints: c.Thumbprints, Tags: tags}
	switch err := cmp.Or(err, d.needAccount(p.Account)); {
	case err != nil:
		return err
	case d.providers.get(p.key()) != nil:
		return refuse(EntityAlreadyExists, ReasonOIDCProviderExists, p.Name)
	case len(d.OIDCProviders(p.Account)) >= maxProviders:
		return overQuota("OpenIdConnectProvidersPerAccount", maxProviders)
	}
	return d.putProvider(p)
}

// UpdateOIDCProvider changes a provider. Fields with the zero value change nothing.
type UpdateOIDCProvider struct {
	Account, Provider           string
	AddClientID, RemoveClientID string
	SetTags                     []Tag
	RemoveTags                  []string
	Thumbprints                 *[]string
	Keys                        *[]OIDCKey // the proposer must have validated them
}

func (c UpdateOIDCProvider) apply(d *draft) (err *Error) {
	old := d.OIDCProvider(c.Account, c.Provider)
	if old == nil {
		return Missing(ReasonNoSuchOIDCProvider, c.Provider)
	}
	p := *old
	p.ClientIDs = slices.DeleteFunc(slices.Clone(p.ClientIDs), func(id string) bool { return id == c.RemoveClientID })
	if c.AddClientID != "" {
		p.ClientIDs = append(p.ClientIDs, c.AddClientID)
	}
	p.Thumbprints, p.Keys = *cmp.Or(c.Thumbprints, &p.Thumbprints), *cmp.Or(c.Keys, &p.Keys)
	p.Tags, err = retag(p.Tags, c.SetTags, c.RemoveTags)
	return cmp.Or(err, d.putProvider(&p))
}

// DeleteOIDCProvider removes a provider with its stored keys. Sessions that it has admitted continue, as in AWS.
type DeleteOIDCProvider struct{ Account, Provider string }

func (c DeleteOIDCProvider) apply(d *draft) *Error {
	p := d.OIDCProvider(c.Account, c.Provider)
	if p == nil {
		return Missing(ReasonNoSuchOIDCProvider, c.Provider)
	}
	d.providers = d.providers.remove(p.key())
	return nil
}

// RequireOIDCProvider fails its Update unless a provider still has exactly the given name and tags. See RequireUser.
type RequireOIDCProvider struct {
	Account, Provider string
	Tags              []Tag
}

func (c RequireOIDCProvider) apply(d *draft) *Error {
	switch p := d.OIDCProvider(c.Account, c.Provider); {
	case p == nil:
		return Missing(ReasonNoSuchOIDCProvider, c.Provider)
	case p.Name != c.Provider || !slices.Equal(p.Tags, c.Tags):
		return refuse(ConcurrentModification, ReasonOtherRevision)
	}
	return nil
}
