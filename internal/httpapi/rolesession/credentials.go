package rolesession

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/base64"
)

// The format of a session's access key ID, as in AWS.
const (
	keyIDPrefix = "ASIA"
	keyIDLength = 20
)

// Credentials are what a client needs to sign requests as a session.
type Credentials struct{ KeyID, Secret, Token string }

// String returns only the access key ID, so that the secret and the token are never printed.
func (c Credentials) String() string { return c.KeyID }

// NewKey generates the secret of a role's session key.
func NewKey() string { return rand.Text() + rand.Text() }

// Issue returns new credentials for t, signed with the secret of the role's session key. It reports false if a field
// of t is invalid.
func Issue(t Token, sessionKey string) (Credentials, bool) {
	if !t.isValid() {
		return Credentials{}, false
	}
	_, _ = rand.Read(t.nonce[:]) // never fails
	return credentialsOf(t.encode(), sessionKey), true
}

// IsKeyID reports whether an access key ID has the format of a session's.
func IsKeyID(id []byte) bool {
	return len(id) == keyIDLength && string(id[:len(keyIDPrefix)]) == keyIDPrefix
}

// credentialsOf derives the credentials of a token. The key ID is keyed like the secret, so that a forged, altered or
// revoked token is recognized before the request's body is hashed.
func credentialsOf(token, sessionKey string) Credentials {
	derive := func(purpose string) []byte {
		mac := hmac.New(sha256.New, []byte(sessionKey))
		mac.Write([]byte(purpose + "\n" + token))
		return mac.Sum(nil)
	}
	return Credentials{
		KeyID:  (keyIDPrefix + base32.StdEncoding.EncodeToString(derive("key ID")))[:keyIDLength],
		Secret: base64.StdEncoding.EncodeToString(derive("secret")[:30]), // 40 characters, as in AWS
		Token:  token,
	}
}
