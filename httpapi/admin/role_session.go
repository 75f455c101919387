package admin

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/rolesession"
	"holdfast.internal/internal/lib/ctxtime"
)

// sessionCheckEvery is how often an idle stream checks that its caller's role session is still valid.
const sessionCheckEvery = time.Second

var (
	errInvalidSession = refusef(http.StatusUnauthorized, "the access key is unknown, its session token is invalid, or the role's sessions were revoked: assume the role again")
	errExpiredSession = refusef(http.StatusUnauthorized, "the role session has expired: assume the role again")
)

// sessionToken returns the token in a request's header or presigned URL.
func sessionToken(r *http.Request) string {
	return cmp.Or(r.Header.Get(rolesession.Header), r.URL.Query().Get(rolesession.Header))
}

// sessionCredential is keyCredential for an access key ID that is not stored.
func (s *server) sessionCredential(state *iam.State, id, token string) (credential, error) {
	if token == "" {
		return credential{}, errUnknownKey
	}
	session, err := s.roleSessions.Find(s.Node, state, s.partition(), []byte(id), []byte(token))
	switch {
	case errors.Is(err, rolesession.ErrInvalid):
		return credential{}, errInvalidSession
	case errors.Is(err, rolesession.ErrExpired):
		return credential{}, errExpiredSession
	case err != nil:
		return credential{}, err
	}
	return credential{caller: caller{user: session.Identity, session: session, keyID: id, state: state}, secret: session.Credentials.Secret}, nil
}

// untilSessionEnds returns the request's context, which also ends when the caller's role session expires or is revoked.
func (s *server) untilSessionEnds(r *http.Request) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(r.Context())
	if session := callerOf(r).session; session != nil {
		go func() {
			defer cancel()
			for ctxtime.Sleep(ctx, sessionCheckEvery) {
				if _, err := s.roleSessions.Refresh(s.Node, s.Node.Identities(), session); err != nil {
					return
				}
			}
		}()
	}
	return ctx, cancel
}
