package admin

import (
	"cmp"
	"net/http"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/iam"
)

// Key is an element of GET /accounts/{account}/users/{user}/keys. Times are since the Unix epoch.
type Key struct {
	ID         string `json:"id"`
	User       string `json:"user"`
	Active     bool   `json:"active"`
	CreatedMS  int64  `json:"created_ms"`
	LastUsedMS int64  `json:"last_used_ms"` // accurate to the hour; 0 if never used
}

// KeyPair is the request and response body of POST /accounts/{account}/users/{user}/keys. The node generates any field
// that the request omits, and returns the secret only if it generated it.
type KeyPair struct {
	ID     string `json:"id,omitempty"`
	Secret string `json:"secret,omitempty"`
}

// RandomKeyPair generates a new random access key ID and secret.
func RandomKeyPair() KeyPair {
	id, secret := keyring.NewAccessKey()
	return KeyPair{ID: id, Secret: secret}
}

// KeyChange is the body of PATCH /accounts/{account}/users/{user}/keys/{key}.
type KeyChange struct {
	Active *bool `json:"active"`
}

func keysOf(u *iam.User) []Key {
	return each(u.Keys, func(k iam.Key) Key {
		return Key{ID: k.ID, User: u.Name, Active: k.Active, CreatedMS: int64(k.Created), LastUsedMS: int64(k.LastUsed)}
	})
}

func getKeys(r *http.Request, state *iam.State) (any, error) {
	u, err := findUser(r, state, r.PathValue("user"))
	if err != nil {
		return nil, err
	}
	return keysOf(u), nil
}

func (s *server) postKey(r *http.Request, state *iam.State) (any, error) {
	given, err := decodeBody[KeyPair](r)
	if err != nil {
		return nil, err
	}
	if given.ID != "" && !callerOf(r).isOperator() { // otherwise a tenant could probe for or claim other tenants' key IDs
		return nil, refusef(http.StatusForbidden, "choosing an access key ID requires the root key or a token with scope admin")
	}
	random := RandomKeyPair()
	pair := KeyPair{ID: cmp.Or(given.ID, random.ID), Secret: cmp.Or(given.Secret, random.Secret)}
	addKey, err := s.addKey(r, state, r.PathValue("user"), pair)
	if err != nil {
		return nil, err
	}
	if given.Secret != "" {
		pair.Secret = ""
	}
	_, err = s.change(r, addKey)
	return pair, err
}

// addKey returns the IAM change that adds an access key to a user of the account in the request path.
func (s *server) addKey(r *http.Request, state *iam.State, user string, pair KeyPair) (iam.Change, error) {
	if pair.ID == s.RootKey.ID {
		return nil, refusef(http.StatusConflict, "this access key ID belongs to the root key: choose another ID")
	}
	note(r, "key", pair.ID)
	sealed, err := s.Node.Keyring().Seal(state, pair.ID, pair.Secret)
	return iam.AddKey{Account: r.PathValue("account"), User: user, ID: pair.ID, Secret: sealed}, err
}

func (s *server) patchKey(r *http.Request, _ *iam.State) (any, error) {
	wanted, err := decodeBody[KeyChange](r)
	if err != nil {
		return nil, err
	}
	if wanted.Active == nil {
		return nil, refusef(http.StatusBadRequest, "the request body must set active to true or false")
	}
	note(r, "active", *wanted.Active)
	return s.change(r, iam.SetKeyActive{Account: r.PathValue("account"), User: r.PathValue("user"), ID: r.PathValue("key"), Active: *wanted.Active})
}

func (s *server) deleteKey(r *http.Request, _ *iam.State) (any, error) {
	return s.change(r, iam.DeleteKey{Account: r.PathValue("account"), User: r.PathValue("user"), ID: r.PathValue("key")})
}
