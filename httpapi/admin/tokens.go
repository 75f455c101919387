package admin

import (
	"crypto/rand"
	"crypto/sha256"
	"math"
	"net/http"
	"strings"
	"time"

	"holdfast.internal/iam"
)

// A token has the form hft_ID_SECRET, so anyone who finds a leaked token knows which ID to revoke.
const (
	tokenPrefix   = "hft_"
	tokenIDLength = 10
)

// Token is an element of GET /tokens and the response to POST /tokens. Times are in Unix milliseconds.
type Token struct {
	ID        string `json:"id"`
	Scope     string `json:"scope"`
	CreatedMS int64  `json:"created_ms"`
	ExpiresMS int64  `json:"expires_ms"`      // 0 if the token never expires
	Text      string `json:"token,omitempty"` // returned only when the token is created
}

// NewToken is the body of POST /tokens.
type NewToken struct {
	Scope string `json:"scope"`
	TTLMS int64  `json:"ttl_ms,omitempty"` // 0 means that the token never expires
}

func getTokens(_ *http.Request, state *iam.State) (any, error) {
	return each(state.Tokens(), func(t *iam.Token) Token {
		return Token{ID: t.ID, Scope: string(t.Scope), CreatedMS: int64(t.Created), ExpiresMS: int64(t.Expires)}
	}), nil
}

func (s *server) postToken(r *http.Request, _ *iam.State) (any, error) {
	wanted, err := decodeBody[NewToken](r)
	if err != nil {
		return nil, err
	}
	if most := time.Duration(math.MaxInt64).Milliseconds(); wanted.TTLMS < 0 || wanted.TTLMS > most {
		return nil, refusef(http.StatusBadRequest, "invalid ttl_ms %d: expected 0 to %d", wanted.TTLMS, most)
	}
	t := Token{ID: strings.ToLower(rand.Text()[:tokenIDLength]), Scope: wanted.Scope, CreatedMS: int64(s.Node.Now())}
	t.Text = tokenPrefix + t.ID + "_" + rand.Text()
	if wanted.TTLMS > 0 {
		t.ExpiresMS = t.CreatedMS + wanted.TTLMS
	}
	note(r, "id", t.ID)
	note(r, "scope", t.Scope)
	_, err = s.change(r, iam.AddToken{ID: t.ID, Hash: sha256.Sum256([]byte(t.Text)), Scope: iam.Scope(t.Scope), Expires: iam.Time(t.ExpiresMS)})
	return t, err
}

// TokenID extracts the ID from a token string. Text that is not a token is returned unchanged.
func TokenID(text string) string {
	rest, isToken := strings.CutPrefix(text, tokenPrefix)
	if !isToken {
		return text
	}
	id, _, _ := strings.Cut(rest, "_")
	return id
}

func (s *server) deleteToken(r *http.Request, _ *iam.State) (any, error) {
	return s.change(r, iam.DeleteToken{ID: r.PathValue("id")})
}
