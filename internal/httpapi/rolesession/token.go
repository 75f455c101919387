// Package rolesession issues and verifies the temporary credentials of IAM roles.
//
// Nothing is stored for a session. Its token describes it, and both its access key ID and its secret are HMACs of the
// token under the role's session key. Any node can therefore verify a session, and deleting the key ends all of them.
//
//	token.go        the contents and encoding of a session token
//	credentials.go  the access key ID and secret of a token
//	cache.go        verification, and the sessions that have passed it
package rolesession

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"regexp"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
)

// Header is the HTTP header that carries a session token. A presigned URL has a query parameter of the same name.
const Header = "X-Amz-Security-Token"

const (
	// maxToken is the maximum length of an encoded token. It leaves room for the longest valid fields, and lets a
	// token fit in a cookie.
	maxToken    = 1024
	maxProvider = 255

	format    = 1
	maxRoleID = 32
	nonceSize = 12
	fixedSize = 1 + nonceSize + 2*8 // the format number, the nonce and two times
)

// ErrInvalid means that credentials were not issued by this cluster, were altered, or have been revoked.
var ErrInvalid = errors.New("the session token is invalid, or the role's sessions were revoked")

// Token is the content of a session token. Its holder can read it, so it has no secrets.
type Token struct {
	Account string
	RoleID  string
	Name    string // see IsName
	Issued  iam.Time
	Expires iam.Time
	// Provider is set for a web identity: the issuer's URL without its scheme.
	Provider string

	nonce [nonceSize]byte // gives sessions with equal fields different credentials
}

var namePattern = regexp.MustCompile(`^[\w+=,.@-]{2,64}$`)

// IsName reports whether name is a valid session name (STS API reference, RoleSessionName).
func IsName(name string) bool { return namePattern.MatchString(name) }

func (t *Token) texts() [4]*string {
	return [...]*string{&t.Account, &t.RoleID, &t.Name, &t.Provider}
}

func (t *Token) isValid() bool {
	return arns.IsAccountID(t.Account) && t.RoleID != "" && len(t.RoleID) <= maxRoleID && IsName(t.Name) &&
		0 <= t.Issued && t.Issued < t.Expires && len(t.Provider) <= maxProvider
}

// encode returns a valid token as text that needs no escaping in a header or URL.
func (t *Token) encode() string {
	data := append([]byte{format}, t.nonce[:]...)
	data = binary.BigEndian.AppendUint64(data, uint64(t.Issued))
	data = binary.BigEndian.AppendUint64(data, uint64(t.Expires))
	for _, text := range t.texts() {
		data = append(append(data, byte(len(*text))), *text...)
	}
	return base64.RawURLEncoding.EncodeToString(data)
}

// Parse decodes a token without verifying it, so the result is only a claim. It reports false for any text that Issue
// cannot have produced, such as a token of AWS.
func Parse(text []byte) (Token, bool) {
	if len(text) > maxToken {
		return Token{}, false
	}
	data, err := base64.RawURLEncoding.AppendDecode(nil, text)
	if err != nil || len(data) < fixedSize || data[0] != format {
		return Token{}, false
	}
	t, times := Token{nonce: [nonceSize]byte(data[1:])}, data[1+nonceSize:]
	t.Issued, t.Expires = iam.Time(binary.BigEndian.Uint64(times)), iam.Time(binary.BigEndian.Uint64(times[8:]))
	data = data[fixedSize:]
	for _, field := range t.texts() {
		if len(data) == 0 || len(data) <= int(data[0]) {
			return Token{}, false
		}
		end := 1 + int(data[0])
		*field, data = string(data[1:end]), data[end:]
	}
	if !t.isValid() || t.encode() != string(text) { // base64 ignores line breaks and unused bits
		return Token{}, false
	}
	return t, true
}
