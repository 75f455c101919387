package admin

import (
	"cmp"
	"context"
	"crypto/sha256"
	"net/http"
	"strings"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/sigv4"
)

// Service is what requests to this port are signed for, in any region.
const Service = "holdfast"

// How long a look at credentials waits for a leader: less than commands and scrapes wait
// for the answer, or they would take the node for silent.
const (
	leaderTimeout     = 5 * time.Second
	leaderlessTimeout = time.Second // of a route that goes on without one
)

// authenticate finds out who holds the token or the key of a request.
func (s *server) authenticate(r *http.Request, leaderless bool) (caller, error) {
	if scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		return s.byToken(r.Context(), strings.TrimSpace(token), leaderless)
	}
	var signature sigv4.Signature
	if err := signature.Parse(sigv4.FromHTTP(r, nil)); err != nil {
		return caller{}, refusef(http.StatusUnauthorized, "authentication failed: the request has neither a bearer token nor a complete signature")
	}
	if !signature.Present() {
		return caller{}, refusef(http.StatusUnauthorized, "authentication is required: use an access key or a token")
	}
	return s.bySignature(r, &signature)
}

func (s *server) byToken(ctx context.Context, token string, leaderless bool) (caller, error) {
	if leaderless {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, leaderlessTimeout)
		defer cancel()
	}
	state, err := s.currentCredentials(ctx)
	if err != nil {
		if !leaderless {
			return caller{}, err
		}
		state = s.Node.Identities()
	}
	c := tokenCaller(state, sha256.Sum256([]byte(token)), s.Node.Now())
	if c.token == nil {
		return c, cmp.Or(err, refusef(http.StatusUnauthorized, "the token is unknown, was removed or has expired"))
	}
	return c, nil
}

func (s *server) bySignature(r *http.Request, signature *sigv4.Signature) (caller, error) {
	holder, err := s.keyCredential(r.Context(), string(signature.KeyID))
	if err == nil {
		err = s.verify(r, signature, holder.secret)
	}
	if err != nil {
		return caller{keyID: holder.caller.keyID}, err
	}
	s.noteKeyUse(holder.caller)
	return holder.caller, nil
}

var errUnknownKey = refusef(http.StatusUnauthorized, "the access key is unknown or disabled")

// keyCredential finds an active key. Whether the request has its secret is yet to be seen.
func (s *server) keyCredential(ctx context.Context, id string) (credential, error) {
	if root := s.RootKey; root.ID != "" && id == root.ID {
		return credential{caller: caller{root: true, keyID: id}, secret: root.Secret}, nil
	}
	state, err := s.currentCredentials(ctx)
	if err != nil {
		return credential{}, err
	}
	user, key := state.Key(id)
	if key == nil || !key.Active {
		return credential{}, errUnknownKey
	}
	secret, err := s.Node.Keyring().Open(key)
	if err != nil {
		return credential{caller: caller{keyID: id}}, err
	}
	return credential{caller: caller{user: user, keyID: id, state: state}, secret: secret}, nil
}

func (s *server) noteKeyUse(c caller) {
	if c.user != nil {
		_, key := c.state.Key(c.keyID)
		s.Node.NoteKeyUse(key, Service)
	}
}

// currentCredentials lack every key and token that was revoked, through any node, before the call.
func (s *server) currentCredentials(ctx context.Context) (*iam.State, error) {
	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	state, err := s.Node.CurrentIdentities(ctx)
	if err != nil {
		return nil, refusef(http.StatusServiceUnavailable, "this node cannot verify access keys and tokens (the root key works without a leader): %v", err)
	}
	return state, nil
}

// verify reads the body, which the signature covers, and puts it back for the handler.
func (s *server) verify(r *http.Request, signature *sigv4.Signature, secret string) error {
	body, err := readBody(r)
	if err != nil {
		return err
	}
	signed := sigv4.FromHTTP(r, body)
	signed.Aliases = func() ([]string, string) { return s.Access.Hosts, "" }
	err = signature.Parse(signed) // again: the length of the body may be signed
	if err == nil {
		err = signature.Verify(signed, sigv4.NewKey(secret), sigv4.Expected{Service: Service, Now: s.now()})
	}
	if err != nil {
		return refusef(http.StatusUnauthorized, "%v", err)
	}
	return nil
}

func (s *server) now() time.Time { return time.UnixMilli(int64(s.Node.Now())).UTC() }
