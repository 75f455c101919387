package iam

import "crypto/sha256"

// Scope is what a token may do on the admin port.
type Scope string

// The token scopes. Each includes the permissions of the scopes listed before it.
const (
	ScopeMetrics Scope = "metrics"
	ScopeRead    Scope = "read"
	ScopeAdmin   Scope = "admin"
)

// Token is a bearer token for the admin port. Only a hash of the token string is stored.
type Token struct {
	ID      string
	Hash    [sha256.Size]byte // SHA-256 of the token string
	Scope   Scope
	Created Time
	Expires Time // 0 if the token never expires
}

func (t *Token) key() rowKey { return rowKey{name: t.ID} }

// Token returns the token with that hash, expired or not; nil if there is none.
func (s *State) Token(hash [sha256.Size]byte) *Token {
	for _, t := range s.tokens {
		if t.Hash == hash {
			return t
		}
	}
	return nil
}

// Tokens returns all tokens, sorted by ID.
func (s *State) Tokens() []*Token { return s.tokens }

// AddToken adds a Token.
type AddToken struct {
	ID      string
	Hash    [sha256.Size]byte
	Scope   Scope
	Expires Time
}

func (c AddToken) apply(d *draft) *Error {
	t := &Token{ID: c.ID, Hash: c.Hash, Scope: c.Scope, Created: d.at.Now, Expires: c.Expires}
	switch {
	case c.Scope != ScopeMetrics && c.Scope != ScopeRead && c.Scope != ScopeAdmin:
		return refuse(ValidationError, ReasonBadScope, c.Scope)
	case d.tokens.get(t.key()) != nil || d.Token(c.Hash) != nil:
		return refuse(EntityAlreadyExists, ReasonTokenExists, c.ID)
	case len(d.tokens) >= maxTokens:
		return overQuota("Tokens", maxTokens)
	}
	d.tokens = d.tokens.put(t)
	return checkName("tokenId", c.ID, maxTokenID)
}

// DeleteToken removes a Token.
type DeleteToken struct{ ID string }

func (c DeleteToken) apply(d *draft) *Error {
	key := rowKey{name: c.ID}
	if d.tokens.get(key) == nil {
		return Missing(ReasonNoSuchToken, c.ID)
	}
	d.tokens = d.tokens.remove(key)
	return nil
}
