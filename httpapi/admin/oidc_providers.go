package admin

import (
	"net/http"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/oidc"
)

// OIDCProvider is an element of GET /accounts/{account}/oidc-providers.
type OIDCProvider struct {
	Issuer     string   `json:"issuer"`
	ARN        string   `json:"arn"`
	ClientIDs  []string `json:"client_ids"`
	StoredKeys []string `json:"stored_keys"` // key IDs; empty if each node discovers the keys
}

func (s *server) getOIDCProviders(r *http.Request, state *iam.State) (any, error) {
	return each(state.OIDCProviders(r.PathValue("account")), func(p *iam.OIDCProvider) OIDCProvider {
		return OIDCProvider{
			Issuer: "https://" + p.Name, ARN: p.ARNIn(s.partition()), ClientIDs: append([]string{}, p.ClientIDs...),
			StoredKeys: each(p.Keys, func(k iam.OIDCKey) string { return k.ID }),
		}
	}), nil
}

func (s *server) putOIDCKeys(r *http.Request, state *iam.State) (any, error) {
	body, err := readBody(r)
	if err != nil {
		return nil, err
	}
	keys, err := oidc.ParseKeys(body)
	if err != nil {
		return nil, refusef(http.StatusBadRequest, "invalid request body: %v", err)
	}
	note(r, "keyIds", each(keys, func(k iam.OIDCKey) string { return k.ID }))
	return s.storeOIDCKeys(r, state, keys)
}

func (s *server) deleteOIDCKeys(r *http.Request, state *iam.State) (any, error) {
	return s.storeOIDCKeys(r, state, nil)
}

// storeOIDCKeys replaces the stored keys of the provider that the parameter issuer names.
func (s *server) storeOIDCKeys(r *http.Request, state *iam.State, keys []iam.OIDCKey) (any, error) {
	account, issuer := r.PathValue("account"), r.URL.Query().Get("issuer")
	p := state.OIDCProvider(account, strings.TrimPrefix(issuer, "https://"))
	if p == nil {
		return nil, refusef(http.StatusNotFound, "account %s has no OIDC provider with the issuer %.255q; "+
			"create it with the IAM action CreateOpenIDConnectProvider", account, issuer)
	}
	note(r, "issuer", "https://"+p.Name)
	return s.change(r, iam.UpdateOIDCProvider{Account: account, Provider: p.Name, Keys: &keys})
}
