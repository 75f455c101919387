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

// Service is the SigV4 service name with which requests to the admin port are signed. Any region is accepted.
const Service = "holdfast"

// Timeouts for reaching a leader while verifying credentials. They are shorter than the timeouts of CLI commands and
// metrics scrapes, which would otherwise consider the node unresponsive.
const (
	leaderTimeout     = 5 * time.Second
	leaderlessTimeout = time.Second // for routes that fall back to local state without a leader
)

// authenticate identifies the caller from the request's bearer token or SigV4 signature.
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
	holder, err := s.keyCredential(r.Context(), string(signature.KeyID), sessionToken(r))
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

// keyCredential looks up an active access key or, if no key has the ID, a role session. The caller must still verify
// that the request knows the secret.
func (s *server) keyCredential(ctx context.Context, id, sessionToken string) (credential, error) {
	if root := s.RootKey; root.ID != "" && id == root.ID {
		return credential{caller: caller{root: true, keyID: id}, secret: root.Secret}, nil
	}
	state, err := s.currentCredentials(ctx)
	if err != nil {
		return credential{}, err
	}
	user, key := state.Key(id)
	if key == nil {
		return s.sessionCredential(state, id, sessionToken)
	}
	if !key.Active {
		return credential{}, errUnknownKey
	}
	secret, err := s.Node.Keyring().Open(key)
	if err != nil {
		return credential{caller: caller{keyID: id}}, err
	}
	return credential{caller: caller{user: s.users.UserIn(s.partition(), state, user), keyID: id, state: state}, secret: secret}, nil
}

func (s *server) noteKeyUse(c caller) {
	if c.user != nil && c.session == nil {
		_, key := c.state.Key(c.keyID)
		s.Node.NoteKeyUse(key, Service)
	}
}

// currentCredentials returns an IAM state that reflects every revocation made, through any node, before the call.
func (s *server) currentCredentials(ctx context.Context) (*iam.State, error) {
	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	state, err := s.Node.CurrentIdentities(ctx)
	if err != nil {
		return nil, refusef(http.StatusServiceUnavailable, "this node cannot verify access keys and tokens (the root key works without a leader): %v", err)
	}
	return state, nil
}

// verify checks the request's signature. It reads the body, which is signed, and restores it for the handler.
func (s *server) verify(r *http.Request, signature *sigv4.Signature, secret string) error {
	body, err := readBody(r)
	if err != nil {
		return err
	}
	signed := sigv4.FromHTTP(r, body)
	signed.Aliases = func() ([]string, string) { return s.Access.Hosts, "" }
	err = signature.Parse(signed) // parse again with the body, whose length may be signed
	if err == nil {
		err = signature.Verify(signed, sigv4.NewKey(secret), sigv4.Expected{Service: Service, Now: s.now()})
	}
	if err != nil {
		return refusef(http.StatusUnauthorized, "%v", err)
	}
	return nil
}

func (s *server) now() time.Time { return time.UnixMilli(int64(s.Node.Now())).UTC() }
