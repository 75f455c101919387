package awsapi

import (
	"errors"
	"strings"
	"time"

	"holdfast.internal/internal/httpapi/rolesession"
)

// A caller may request sessionRate sessions per second from a node, and accumulate sessionBurst's worth more.
const (
	sessionRate  = 100
	sessionBurst = 4 * time.Second
)

var (
	headerSessionToken = []byte(rolesession.Header)

	errExpiredToken = ExpiredToken.With("")
	errSessionRate  = Throttled.With("The caller requests too many sessions. Try again, and reuse credentials until they expire.")
)

// CountSession throttles the requests for sessions. Each user and role has its own bucket, because denied requests count
// too. The web identities of an account share one. Call it only for a request whose credential has been verified.
func (r *Request) CountSession(account string) error {
	if s := r.server; r.Enforced() && !r.counted {
		caller, _, _ := strings.Cut(r.Caller.ID(), ":") // without a session's name, which its caller chooses
		if r.Action.OwnCredential {
			caller = account + "/web"
		}
		if r.counted = s.sessionRates.take(caller, sessionRate, s.config.Now()); !r.counted {
			return errSessionRate
		}
	}
	return nil
}

// MayWarn limits the log lines that clients can cause to one a second for each key. Clients must not choose the key.
func (r *Request) MayWarn(key string) bool { return r.server.warnings.take(key, 1, r.Config.Now()) }

// sessionToken returns the token in the request's header or presigned URL, or nil if there is none.
func (r *Request) sessionToken() []byte {
	if token := r.HTTP.Request.Header.PeekCanonical(headerSessionToken); len(token) > 0 {
		return token
	}
	return r.HTTP.QueryArgs().PeekBytes(headerSessionToken)
}

// findSession returns the holder of a session's credentials. It does not verify the request's signature.
func (r *Request) findSession(keyID, token []byte) (Caller, error) {
	s := r.server
	session, err := s.sessions.Find(s.broker, s.broker.Identities(), r.Settings.Partition, keyID, token)
	switch {
	case err == nil:
		return Caller{Account: session.Account, Signed: true, keyID: session.Credentials.KeyID, session: session}, nil
	case errors.Is(err, rolesession.ErrInvalid):
		return Caller{}, errUnknownKey
	case errors.Is(err, rolesession.ErrExpired):
		return Caller{}, errExpiredToken
	}
	return Caller{}, errSealedSecret
}

// verifySession sets r.Caller if the request is signed with the credentials of a session.
func (r *Request) verifySession() error {
	holder, err := r.findSession(r.verifier.signature.KeyID, r.sessionToken())
	if err != nil {
		return err
	}
	return r.verifyAs(holder, holder.session.Key)
}

// sessionHasEnded reports whether the caller is a session that has expired or been revoked since it was authenticated.
func (r *Request) sessionHasEnded() bool {
	s := r.server
	if r.Caller.session == nil {
		return false
	}
	_, err := s.sessions.Refresh(s.broker, s.broker.Identities(), r.Caller.session)
	return err != nil
}
