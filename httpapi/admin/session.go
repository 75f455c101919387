package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"holdfast.internal/internal/httpapi/adminapi"
)

// Session lets the console call admin routes in-process while it serves one browser request. The routes are authorized
// and audited as usual, so a console page can do nothing that its user could not do directly.
type Session struct {
	Caller   Caller
	Name     string // the caller's display name; empty if no sign-in was required
	NowMS    int64  // cluster time
	Region   string
	APIURL   string
	NotReady []string // why this node's state may be stale

	port        *Port
	httpRequest *http.Request
	caller      caller
	doubt       error // set if the caller's token could not be confirmed with a leader
}

type sessionKey struct{}

// Enter starts a session for the holder of a sign-in ticket, or for a caller that needs no credentials. It returns a
// *RouteError, with status 401 if the caller must sign in.
func (p *Port) Enter(r *http.Request, ticket string) (*Session, error) {
	s, session := p.server, &Session{port: p, httpRequest: r}
	trusted, err := s.screen(r, false)
	switch {
	case err != nil:
	case trusted:
		session.caller.trusted = true
	case ticket == "":
		return nil, &RouteError{Status: http.StatusUnauthorized, Text: "authentication is required: sign in"}
	default:
		var holder credential
		holder, err = s.readTicket(r.Context(), ticket)
		session.caller, session.doubt = holder.caller, holder.doubt
	}
	if err != nil {
		return nil, s.conclude(r, "OpenConsole", caller{}, err)
	}
	session.Caller, session.Name = s.describe(session.caller), session.caller.name()
	session.NowMS, session.Region, session.APIURL = int64(s.Node.Now()), s.Node.Settings().Region, s.apiURL(r)
	if ready, reasons := s.Node.Ready(); !ready {
		session.NotReady = reasons
	}
	return session, nil
}

// admit authorizes a route for the session's caller, whom Enter has already authenticated.
func (s *Session) admit(r *http.Request, route adminapi.Route) error {
	if s.doubt != nil && !route.Rule.Leaderless {
		return s.doubt
	}
	return s.port.server.permit(r, s.caller, route)
}

// Call runs a route. If in is not nil, it is sent as the JSON body. If out is not nil, it receives the decoded JSON
// response, or the raw bytes if it is a *[]byte. An error response is returned as a *RouteError.
func (s *Session) Call(method, path string, in, out any) (http.Header, error) {
	response := newReply()
	if err := s.run(s.port, response, method, path, in); err != nil {
		return response.header, err
	}
	switch out := out.(type) {
	case nil:
	case *[]byte:
		*out = response.body.Bytes()
	default:
		if err := json.Unmarshal(response.body.Bytes(), out); err != nil {
			return response.header, fmt.Errorf("decode response of %s %s: %w", method, path, err)
		}
	}
	return response.header, nil
}

// Stream runs a GET route and streams its response to w. If it returns an error, nothing has been written to w.
func (s *Session) Stream(w http.ResponseWriter, path string) error {
	response := newReply()
	response.stream = w
	return s.run(s.port, response, http.MethodGet, path, nil)
}

// May returns nil if the route's rule would authorize the caller. It neither runs the route nor writes an audit event.
func (s *Session) May(method, path string) error {
	return s.run(s.port.dryRuns, newReply(), method, path, nil)
}

// dryRun returns the handler that Session.May uses in place of the route's own. It only checks authorization.
func (s *server) dryRun(route adminapi.Route) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		session := r.Context().Value(sessionKey{}).(*Session)
		err := session.admit(r, route)
		if err == nil {
			err = session.admitCall(r)
		}
		if err != nil {
			s.fail(w, err)
		}
	}
}

func (s *Session) run(routes http.Handler, response *reply, method, path string, in any) error {
	var body io.Reader = http.NoBody
	if in != nil {
		var encoded bytes.Buffer
		if err := encodeJSON(&encoded, in); err != nil {
			return fmt.Errorf("encode body of %s %s: %w", method, path, err)
		}
		body = &encoded
	}
	r, err := http.NewRequestWithContext(s.httpRequest.Context(), method, path, body)
	if err != nil {
		return &RouteError{Status: http.StatusBadRequest, Text: err.Error()}
	}
	r.Header.Set("Content-Type", "application/json")
	routes.ServeHTTP(response, s.adopt(r))
	return response.err()
}

// adopt returns a copy of in that is bound to the session, with the browser's address for policies and the audit log.
func (s *Session) adopt(in *http.Request) *http.Request {
	r := in.Clone(context.WithValue(in.Context(), sessionKey{}, s))
	r.Host, r.RemoteAddr, r.TLS = s.httpRequest.Host, s.httpRequest.RemoteAddr, s.httpRequest.TLS
	for name, values := range s.httpRequest.Header {
		if name == "User-Agent" || isForwarding(name) {
			r.Header[name] = values
		}
	}
	return r
}

func isForwarding(header string) bool {
	return header == "Forwarded" || header == "X-Real-Ip" || strings.HasPrefix(header, "X-Forwarded-")
}

// conclude audits a console action that is not a route, such as a sign-in. It returns a denial as a *RouteError.
func (s *server) conclude(r *http.Request, name string, c caller, denial error) error {
	response := newReply()
	v := &request{ResponseWriter: response, server: s, route: adminapi.Route{Name: name, Rule: adminapi.Rule{Sensitive: true}}, httpRequest: r, caller: c}
	if denial != nil {
		v.refuse(denial)
	}
	v.record(http.StatusOK)
	return response.err()
}
