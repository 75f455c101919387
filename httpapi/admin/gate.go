package admin

import (
	"context"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"holdfast.internal/httpapi/proxies"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/raftfsm"
)

// Access configures who may use the admin port. The zero value requires an access key or token from every caller.
type Access struct {
	// TrustLoopback treats local processes as the operator, without credentials. Requests through a proxy are trusted
	// only while the access setting is open. Use it only for a port that listens on loopback alone.
	TrustLoopback bool
	// Insecure treats every caller as the operator while the access setting is open.
	Insecure       bool
	Hosts          []string // additional host names accepted in the Host header
	TrustedProxies proxies.Trusted
	// CertificateCovers reports whether the port's TLS certificate is valid for a host. Such names
	// are accepted like Hosts. It is nil without TLS.
	CertificateCovers func(host string) bool
	// PlainOnNetwork is true if the port serves plain HTTP on a non-loopback address.
	PlainOnNetwork bool
}

// IsOpen reports whether the port serves every caller without authentication.
func (a Access) IsOpen(settings raftfsm.Settings) bool {
	return a.Insecure && settings.Access != raftfsm.PoliciesEnforce
}

// trusts reports whether a request is treated as the operator's without credentials.
func (a Access) trusts(r *http.Request, unenforced bool) bool {
	return a.Insecure && unenforced || a.TrustLoopback && (unenforced || isLocal(r))
}

// dependsOnSetting reports whether the access setting decides if a request needs credentials.
func (a Access) dependsOnSetting(r *http.Request) bool {
	return a.trusts(r, true) != a.trusts(r, false)
}

// guard wraps a route's handler with authentication, authorization and audit logging.
func (s *server) guard(route adminapi.Route) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		v := &request{ResponseWriter: w, server: s, route: route, parameters: map[string]any{}}
		v.httpRequest = r.WithContext(context.WithValue(r.Context(), requestContextKey{}, v))
		if err := s.admit(v); err != nil {
			v.refuse(err)
			return
		}
		route.Handler(v, v.httpRequest)
		v.record(http.StatusOK) // in case the handler wrote no response
	}
}

func (s *server) admit(v *request) (err error) {
	r := v.httpRequest
	if session, ok := r.Context().Value(sessionKey{}).(*Session); ok {
		v.caller = session.caller
		return session.admit(r, v.route)
	}
	if v.caller.trusted, err = s.screen(r, v.route.Rule.Leaderless); err != nil || v.caller.trusted {
		return err
	}
	if v.caller, err = s.authenticate(r, v.route.Rule.Leaderless); err != nil {
		return err
	}
	return s.permit(r, v.caller, v.route)
}

// screen rejects cross-origin and DNS rebinding requests, and reports whether the caller needs no credentials.
func (s *server) screen(r *http.Request, leaderless bool) (trusted bool, err error) {
	stale := false
	if s.Node.Settings().Access != raftfsm.PoliciesEnforce && s.Access.dependsOnSetting(r) {
		if stale, err = s.mayHaveMissedTheSwitch(r.Context(), leaderless); err != nil {
			return false, err
		}
	}
	settings := s.Node.Settings()
	unenforced := settings.Access != raftfsm.PoliciesEnforce && !stale
	open := s.Access.Insecure && unenforced
	if host := hostName(r.Host); !open && !s.servesHost(host, settings) {
		return false, refusef(http.StatusMisdirectedRequest, "the admin port does not accept the host name %.255q: use its IP address, or add the name to --admin-host", host)
	}
	if s.origins.Check(r) != nil || s.isFromPlainOrigin(r) {
		return false, refusef(http.StatusForbidden, "cross-origin requests from a browser cannot make changes on the admin port")
	}
	return s.Access.trusts(r, unenforced), nil
}

// isFromPlainOrigin reports whether an http:// page attempts a change over HTTPS. For a browser that
// sends no Sec-Fetch-Site, http.CrossOriginProtection compares only the hosts.
func (s *server) isFromPlainOrigin(r *http.Request) bool {
	safe := r.Method == http.MethodGet || r.Method == http.MethodHead || r.Method == http.MethodOptions
	return !safe && s.cameByTLS(r) && strings.HasPrefix(r.Header.Get("Origin"), "http://")
}

// servesHost reports whether the port accepts a host name, as a defense against DNS rebinding. That attack needs a DNS
// name, so IP addresses are always accepted, and so is the missing host of an HTTP/1.0 client.
func (s *server) servesHost(host string, settings raftfsm.Settings) bool {
	if _, err := netip.ParseAddr(host); err == nil || host == "localhost" || host == "" {
		return true
	}
	if hasHost(settings.PublicURL, host) || hasHost(settings.ConsoleURL, host) {
		return true
	}
	if covers := s.Access.CertificateCovers; covers != nil && covers(host) {
		return true
	}
	return slices.ContainsFunc(s.Access.Hosts, func(allowed string) bool { return hostName(allowed) == host })
}

// isLocal reports whether a request comes directly from a local process, rather than through a local reverse proxy.
func isLocal(r *http.Request) bool {
	for name := range r.Header {
		if isForwarding(name) {
			return false
		}
	}
	return isLoopback(hostName(r.Host))
}

// isLoopback reports whether host is localhost, a loopback address or empty.
func isLoopback(host string) bool {
	address, err := netip.ParseAddr(host)
	return host == "localhost" || host == "" || err == nil && address.IsLoopback()
}

// hostName normalizes a host: it removes the port and any trailing dot, and converts to lower case.
func hostName(host string) string {
	return strings.ToLower(strings.TrimSuffix((&url.URL{Host: host}).Hostname(), "."))
}
