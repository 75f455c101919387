package admin

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"holdfast.internal/sqs"
)

// TicketLife is how long a sign-in to the console lasts.
const TicketLife = 12 * time.Hour

// claim is the payload of a console session ticket. It is signed with the secret of the access key that it names, which
// every node can decrypt. So any node accepts the ticket, nothing is stored, and root key sessions need no leader.
type claim struct {
	KeyID     string   `json:"key,omitempty"`
	TokenHash []byte   `json:"token,omitempty"`
	Expires   sqs.Time `json:"expires"`

	// SessionToken is set for a role session. Each request verifies it again, so the sign-in ends with the session.
	SessionToken string `json:"session,omitempty"`
	roleID       string
}

// credential is a valid access key, role session or token, with the secret that signs its session tickets.
type credential struct {
	caller caller
	secret string
	doubt  error // set if the token could not be confirmed with a leader
}

var errTicket = refusef(http.StatusUnauthorized, "your session has expired: sign in again")

// credentialOf looks up the key or token that a claim names. The state holds only a token's hash, which anyone with a
// backup knows, so tickets for tokens are signed with the root key's secret.
func (s *server) credentialOf(ctx context.Context, c claim) (credential, error) {
	if len(c.TokenHash) != sha256.Size {
		return s.keyCredential(ctx, c.KeyID, c.SessionToken)
	}
	if s.RootKey.ID == "" {
		return credential{}, refusef(http.StatusUnauthorized, "signing in with a token requires a root key on the nodes: use an access key instead")
	}
	ctx, cancel := context.WithTimeout(ctx, leaderlessTimeout)
	defer cancel()
	state, doubt := s.currentCredentials(ctx)
	holder := tokenCaller(cmp.Or(state, s.Node.Identities()), [sha256.Size]byte(c.TokenHash), s.Node.Now())
	if holder.token == nil {
		return credential{}, cmp.Or(doubt, errTicket)
	}
	return credential{holder, s.RootKey.Secret, doubt}, nil
}

func (c caller) claim() claim {
	if c.token != nil {
		return claim{TokenHash: c.token.Hash[:]}
	}
	if c.session != nil {
		return claim{KeyID: c.keyID, SessionToken: c.session.Credentials.Token, roleID: c.session.RoleID}
	}
	return claim{KeyID: c.keyID}
}

func (s *server) newTicket(holder credential) string {
	c := holder.caller.claim()
	c.Expires = s.Node.Now().Add(TicketLife)
	encoded, _ := json.Marshal(c) // a claim always marshals
	text := base64.RawURLEncoding.EncodeToString(encoded)
	return text + "." + s.signClaim(text, holder.secret)
}

func (s *server) readTicket(ctx context.Context, ticket string) (credential, error) {
	text, signature, _ := strings.Cut(ticket, ".")
	var c claim
	encoded, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || json.Unmarshal(encoded, &c) != nil || s.Node.Now() >= c.Expires {
		return credential{}, errTicket
	}
	holder, err := s.credentialOf(ctx, c)
	if err != nil || !hmac.Equal([]byte(signature), []byte(s.signClaim(text, holder.secret))) {
		return credential{}, cmp.Or(err, errTicket)
	}
	return holder, nil
}

func (s *server) signClaim(text, secret string) string {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte("holdfast console ticket\n"))
	// Mixing in a cluster key binds the ticket to this cluster and prevents offline guessing of the secret.
	if keys := s.Node.Settings().HandleKeys; len(keys) > 0 {
		mac.Write(keys[0].Key[:])
	}
	mac.Write([]byte(text))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}
