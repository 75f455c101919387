package admin

import (
	"bufio"
	"errors"
	"net"
	"net/http"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/raftfsm"
)

// request holds the state of one admin request. It wraps the ResponseWriter to audit it and to enforce Rule.Stream.
type request struct {
	http.ResponseWriter
	server      *server
	route       adminapi.Route
	httpRequest *http.Request
	caller      caller
	body        []byte // nil until readBody is called

	parameters map[string]any // request parameters to record in the audit event
	denial     error          // why the caller was denied access
	recorded   bool
}

type requestContextKey struct{}

func requestOf(r *http.Request) *request { return r.Context().Value(requestContextKey{}).(*request) }

func callerOf(r *http.Request) caller { return requestOf(r).caller }

// refuse responds with an access denial and keeps the reason for the audit log.
func (v *request) refuse(denial error) {
	v.denial = denial
	v.server.fail(v, denial)
}

func (v *request) WriteHeader(status int) {
	v.record(status)
	v.ResponseWriter.WriteHeader(status)
}

var errRevoked = errors.New("the caller is no longer authorized to receive this response")

func (v *request) Write(p []byte) (int, error) {
	v.record(http.StatusOK)
	if v.route.Rule.Stream && v.denial == nil && !v.isStillPermitted() {
		return 0, errRevoked
	}
	return v.ResponseWriter.Write(p)
}

// Hijack writes the audit event first, because a drain closes the audit log before its handler returns.
func (v *request) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	v.record(http.StatusOK)
	return http.NewResponseController(v.ResponseWriter).Hijack()
}

// Unwrap gives http.ResponseController access to the underlying ResponseWriter.
func (v *request) Unwrap() http.ResponseWriter { return v.ResponseWriter }

// isStillPermitted reauthorizes the caller against local state, which is at least as new as any data being streamed.
func (v *request) isStillPermitted() bool {
	s, c := v.server, v.caller
	switch {
	case c.trusted:
		return s.Access.trusts(v.httpRequest, s.Node.Settings().Access != raftfsm.PoliciesEnforce)
	case c.token != nil:
		return tokenCaller(s.Node.Identities(), c.token.Hash, s.Node.Now()).token != nil
	case c.root:
		return true
	}
	current, ok := s.refresh(c)
	if !ok || current.state != c.state && s.permit(v.httpRequest, current, v.route) != nil {
		return false
	}
	v.caller = current
	return true
}

// refresh returns a user or role session as of the local state, and reports whether its credentials are still valid.
func (s *server) refresh(c caller) (caller, bool) {
	c.state = s.Node.Identities()
	if c.session != nil {
		session, err := s.roleSessions.Refresh(s.Node, c.state, c.session)
		if err == nil {
			c.user, c.session = session.Identity, session
		}
		return c, err == nil
	}
	user, key := c.state.Key(c.keyID)
	if key == nil || !key.Active || user.ID != c.user.ID {
		return c, false
	}
	c.user = s.users.UserIn(s.partition(), c.state, user)
	return c, true
}
