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

// claim is what a ticket says. It is signed with the secret of the key that it names, which every
// node can open: any node takes the ticket, nothing is stored, and the root key needs no leader.
type claim struct {
	KeyID     string   `json:"key,omitempty"`
	TokenHash []byte   `json:"token,omitempty"`
	Expires   sqs.Time `json:"expires"`
}

// credential is a key or token that holds, with the secret that proves it.
type credential struct {
	caller caller
	secret string
	doubt  error // no leader has confirmed the token
}

var errTicket = refusef(http.StatusUnauthorized, "your session has expired: sign in again")

// credentialOf finds what a claim names. Of a token the state has only the hash, which
// whoever has a backup knows, so the root key vouches for it.
func (s *server) credentialOf(ctx context.Context, c claim) (credential, error) {
	if len(c.TokenHash) != sha256.Size {
		return s.keyCredential(ctx, c.KeyID)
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
	return claim{KeyID: c.keyID}
}

func (s *server) newTicket(holder credential) string {
	c := holder.caller.claim()
	c.Expires = s.Node.Now().Add(TicketLife)
	encoded, _ := json.Marshal(c) // strings and numbers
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
	// A key of the state ties the ticket to this cluster, and keeps its holder from trying guesses at the secret on it.
	if keys := s.Node.Settings().HandleKeys; len(keys) > 0 {
		mac.Write(keys[0].Key[:])
	}
	mac.Write([]byte(text))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}
