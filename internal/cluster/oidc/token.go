// Package oidc verifies OpenID Connect tokens, and discovers and caches the public keys of their issuers.
//
// No error of this package quotes a token, a part of one, or key material.
package oidc

import (
	"errors"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/json" // unlike encoding/json, it is case-sensitive and rejects duplicate members
	"github.com/go-jose/go-jose/v4/jwt"

	"holdfast.internal/iam"
)

const (
	// MaxToken is the size of the largest token, in bytes (STS API reference).
	MaxToken = 20_000

	maxSubject = 255 // OpenID Connect Core, section 2

	// earlyUse is how long before its nbf a token is accepted, because a new token's issuer may have a faster clock.
	earlyUse = time.Minute
)

var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512,
}

// The reasons for rejecting a token.
var (
	ErrMalformed = errors.New("the token is not a signed JSON Web Token")
	ErrAlgorithm = errors.New("the token must be signed with RSA or ECDSA, such as RS256 or ES256")
	ErrClaims    = errors.New("the token needs an iss that begins with https://, an exp, and a sub of 1 to 255 bytes without control characters")
	ErrSignature = errors.New("the token is not signed by an OpenID Connect provider that is registered in the role's account")
	ErrExpired   = errors.New("the token has expired")
	ErrEarly     = errors.New("the token is not valid yet; compare the clocks of the issuer and the cluster")
	ErrAudience  = errors.New("the token's audience is not among the client IDs of the provider")
	ErrTags      = errors.New("the token has session tags or a source identity, which Holdfast does not support")
)

// Token is a well-formed token that has not been verified.
type Token struct {
	signed *jose.JSONWebSignature
	claims jwt.Claims
}

// Parse checks the form of a token.
func Parse(text string) (*Token, error) {
	if len(text) > MaxToken {
		return nil, ErrMalformed
	}
	signed, err := jose.ParseSignedCompact(strings.TrimSpace(text), algorithms) // SDKs send the final newline of a token file
	if _, ok := errors.AsType[*jose.ErrUnexpectedSignatureAlgorithm](err); ok {
		return nil, ErrAlgorithm
	}
	t := &Token{signed: signed}
	if err != nil || json.Unmarshal(signed.UnsafePayloadWithoutVerification(), &t.claims) != nil {
		return nil, ErrMalformed
	}
	if c := &t.claims; !strings.HasPrefix(c.Issuer, "https://") || c.Expiry == nil ||
		c.Subject == "" || len(c.Subject) > maxSubject || strings.ContainsFunc(c.Subject, unicode.IsControl) {
		return nil, ErrClaims
	}
	return t, nil
}

// Provider returns the name of the provider that the token claims to be from.
func (t *Token) Provider() string { return strings.TrimPrefix(t.claims.Issuer, "https://") }

// Identity is what a verified token asserts.
type Identity struct {
	Subject   string
	Audiences []string // those that the provider lists; at least one
}

// Verify checks the token against the keys and client IDs of its provider. It reports nothing about the claims unless
// the signature is valid, and checks the signature with at most one key, so that a forgery costs little.
func (t *Token) Verify(keys []iam.OIDCKey, clientIDs []string, now time.Time) (Identity, error) {
	payload, err := t.payload(keys)
	if err != nil {
		return Identity{}, ErrSignature
	}
	c := &t.claims
	audiences := slices.DeleteFunc(slices.Clone(clientIDs), func(id string) bool { return !c.Audience.Contains(id) })
	switch {
	case !now.Before(c.Expiry.Time()):
		return Identity{}, ErrExpired
	case now.Add(earlyUse).Before(c.NotBefore.Time()):
		return Identity{}, ErrEarly
	case len(audiences) == 0:
		return Identity{}, ErrAudience
	case hasSessionTags(payload):
		return Identity{}, ErrTags
	}
	return Identity{c.Subject, audiences}, nil
}

// payload returns the token's payload if one of keys has signed it.
func (t *Token) payload(keys []iam.OIDCKey) ([]byte, error) {
	var key jose.JSONWebKey
	if found := t.keyAmong(keys); found == nil || key.UnmarshalJSON([]byte(found.JWK)) != nil {
		return nil, ErrSignature
	}
	return t.signed.Verify(key.Key)
}

// keyAmong returns the key that the token names, or nil. Key IDs are optional only in a set with a single key (OpenID
// Connect Core, section 10.1).
func (t *Token) keyAmong(keys []iam.OIDCKey) *iam.OIDCKey {
	h := &t.signed.Signatures[0].Header
	for i, k := range keys {
		if (k.ID == h.KeyID || len(keys) == 1 && (k.ID == "" || h.KeyID == "")) && (k.Algorithm == "" || k.Algorithm == h.Algorithm) {
			return &keys[i]
		}
	}
	return nil
}

// hasSessionTags reports whether AWS would derive condition keys from the claims. To ignore those could bypass a Deny.
func hasSessionTags(payload []byte) bool {
	var claims map[string]json.RawMessage
	_ = json.Unmarshal(payload, &claims) // Parse has decoded it
	for name := range claims {
		if strings.HasPrefix(name, "https://aws.amazon.com/tags") || name == "https://aws.amazon.com/source_identity" {
			return true
		}
	}
	return false
}
