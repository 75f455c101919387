package oidc

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/testutil/testissuer"
)

type members = testissuer.Members

const issuerURL = "https://issuer.test:8443/id"

var (
	now       = time.Unix(1_800_000_000, 0)
	clientIDs = []string{"other", testissuer.Audience}
)

func keysOf(t testing.TB, jwks ...string) []iam.OIDCKey {
	t.Helper()
	keys, err := ParseKeys([]byte(testissuer.KeySet(jwks...)))
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

func verify(text string, keys []iam.OIDCKey) (Identity, error) {
	token, err := Parse(text)
	if err != nil {
		return Identity{}, err
	}
	return token.Verify(keys, clientIDs, now)
}

func TestOnlyValidTokensPass(t *testing.T) {
	rsa, ec, forger := testissuer.RSA("r"), testissuer.ECDSA("e"), testissuer.ECDSA("e")
	keys := keysOf(t, rsa.JWK(), ec.JWK())
	with := func(claims members) string { return ec.Token(issuerURL, now, nil, claims) }
	valid, admin := strings.Split(with(nil), "."), strings.Split(with(members{"sub": "admin"}), ".")
	for name, c := range map[string]struct {
		token string
		want  error
	}{
		"RSA":                  {rsa.Token(issuerURL, now, nil, nil), nil},
		"final newline":        {with(nil) + "\r\n", nil},
		"single audience":      {with(members{"aud": testissuer.Audience, "nbf": nil}), nil},
		"several audiences":    {with(members{"aud": []string{"vault", testissuer.Audience}}), nil},
		"issuer's clock ahead": {with(members{"nbf": now.Unix() + 60}), nil},
		"claim in other case":  {with(members{"SUB": "admin", "suB": "admin", "ſub": "admin"}), nil},
		"forged":               {forger.Token(issuerURL, now, nil, nil), ErrSignature},
		"forged and expired":   {forger.Token(issuerURL, now, nil, members{"exp": 1}), ErrSignature},
		"key in the header":    {forger.Token(issuerURL, now, members{"jwk": rawJSON(forger.JWK())}, nil), ErrSignature},
		"altered":              {valid[0] + "." + admin[1] + "." + valid[2], ErrSignature},
		"without signature":    {valid[0] + "." + valid[1] + ".", ErrSignature},
		"ID of another key":    {ec.Token(issuerURL, now, members{"kid": "r"}, nil), ErrSignature},
		"no ID among two keys": {rsa.Token(issuerURL, now, members{"kid": nil}, nil), ErrSignature},
		"critical extension":   {ec.Token(issuerURL, now, members{"crit": []string{"x"}, "x": 1}, nil), ErrSignature},
		"alg none":             {rsa.Token(issuerURL, now, members{"alg": "none"}, nil), ErrAlgorithm},
		"public key as secret": {rsa.Token(issuerURL, now, members{"alg": "HS256"}, nil), ErrAlgorithm},
		"oversized":            {with(members{"x": strings.Repeat("x", MaxToken)}), ErrMalformed},
		"expired":              {with(members{"exp": now.Unix()}), ErrExpired},
		"early":                {with(members{"nbf": now.Unix() + 61}), ErrEarly},
		"other audience":       {with(members{"aud": []string{"vault"}}), ErrAudience},
		"no audience":          {with(members{"aud": nil}), ErrAudience},
		"no expiry":            {with(members{"exp": nil}), ErrClaims},
		"no subject":           {with(members{"sub": nil}), ErrClaims},
		"long subject":         {with(members{"sub": strings.Repeat("x", 256)}), ErrClaims},
		"control character":    {with(members{"sub": "a\x01"}), ErrClaims},
		"plain HTTP":           {with(members{"iss": "http://issuer.test"}), ErrClaims},
		"session tags":         {with(members{"https://aws.amazon.com/tags": members{}}), ErrTags},
	} {
		who, err := verify(c.token, keys)
		if !errors.Is(err, c.want) || err == nil && (who.Subject != testissuer.Subject || !slices.Equal(who.Audiences, clientIDs[1:])) {
			t.Errorf("%s: got %+v and %v, want %v", name, who, err, c.want)
		}
	}
	if _, err := verify(rsa.Token(issuerURL, now, members{"kid": nil}, nil), keys[:1]); err != nil {
		t.Errorf("no ID with a single key: %v", err)
	}
}

type rawJSON string

func (r rawJSON) MarshalJSON() ([]byte, error) { return []byte(r), nil }

func FuzzToken(f *testing.F) {
	rsa, ec := testissuer.RSA("r"), testissuer.ECDSA("e")
	keys := keysOf(f, rsa.JWK(), ec.JWK())
	for _, header := range []members{nil, {"alg": "none"}, {"alg": "HS256"}, {"jwk": rawJSON(ec.JWK())}, {"b64": false, "crit": []string{"b64"}}} {
		f.Add(rsa.Token(issuerURL, now, header, nil))
		f.Add(ec.Token(issuerURL, now, header, nil))
	}
	reasons := []error{ErrMalformed, ErrAlgorithm, ErrClaims, ErrSignature}
	f.Fuzz(func(t *testing.T, text string) {
		who, err := verify(text, keys)
		if err == nil && who.Subject != testissuer.Subject || err != nil && !slices.Contains(reasons, err) {
			t.Errorf("got %+v and %v, want the signed subject or a fixed error", who, err)
		}
	})
}
