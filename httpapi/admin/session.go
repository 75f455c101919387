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

// Session lets the console run routes within the process, for one request of a browser. They
// keep their rules and their audit events, so a page can do nothing that its visitor cannot.
type Session struct {
	Caller   Caller
	Name     string // of the caller, for people; empty if it was not asked
	NowMS    int64  // cluster time
	Region   string
	APIURL   string
	NotReady []string // why the state of this node may be old

	port    *Port
	request *http.Request
	caller  caller
	doubt   error // no leader has confirmed the caller's token
}

type sessionKey struct{}

// Enter begins a session for the holder of a ticket, or for somebody who is not asked. Its error
// is a *RouteError, with status 401 for whoever has to sign in.
func (p *Port) Enter(r *http.Request, ticket string) (*Session, error) {
	s, session := p.server, &Session{port: p, request: r}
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

// admit stands for the gate, which the request of the browser has passed.
func (s *Session) admit(r *http.Request, route adminapi.Route) error {
	if s.doubt != nil && !route.Rule.Leaderless {
		return s.doubt
	}
	return s.port.server.permit(r, s.caller, route)
}

// Call runs a route. Unless they are nil, in is its body and out takes its answer: as JSON, or
// as it is if out is a *[]byte. A refusal is a *RouteError.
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

// Stream has a GET route answer to w. After an error nothing has been written.
func (s *Session) Stream(w http.ResponseWriter, path string) error {
	response := newReply()
	response.stream = w
	return s.run(s.port, response, http.MethodGet, path, nil)
}

// May tells what the rule of a route would say. It runs nothing and records nothing.
func (s *Session) May(method, path string) error {
	return s.run(s.port.dryRuns, newReply(), method, path, nil)
}

// dryRun stands for a route in May.
func (s *server) dryRun(route adminapi.Route) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if err := r.Context().Value(sessionKey{}).(*Session).admit(r, route); err != nil {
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
	r, err := http.NewRequestWithContext(s.request.Context(), method, path, body)
	if err != nil {
		return &RouteError{Status: http.StatusBadRequest, Text: err.Error()}
	}
	r.Header.Set("Content-Type", "application/json")
	routes.ServeHTTP(response, s.adopt(r))
	return response.err()
}

// adopt makes a request the session's own. Policies and the audit log use the browser's address.
func (s *Session) adopt(in *http.Request) *http.Request {
	r := in.Clone(context.WithValue(in.Context(), sessionKey{}, s))
	r.Host, r.RemoteAddr, r.TLS = s.request.Host, s.request.RemoteAddr, s.request.TLS
	for name, values := range s.request.Header {
		if name == "User-Agent" || isForwarding(name) {
			r.Header[name] = values
		}
	}
	return r
}

func isForwarding(header string) bool {
	return header == "Forwarded" || header == "X-Real-Ip" || strings.HasPrefix(header, "X-Forwarded-")
}

// conclude audits a step of the console that is no route, and makes a *RouteError of its denial.
func (s *server) conclude(r *http.Request, name string, c caller, denial error) error {
	response := newReply()
	v := &request{ResponseWriter: response, server: s, route: adminapi.Route{Name: name, Rule: adminapi.Rule{Sensitive: true}}, request: r, caller: c}
	if denial != nil {
		v.refuse(denial)
	}
	v.record(http.StatusOK)
	return response.err()
}
