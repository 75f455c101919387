package admin

import (
	"net/http"
	"strings"

	"holdfast.internal/httpapi/proxies"
)

// clientAddress is what policies and the audit log take for the source of a request.
func (s *server) clientAddress(r *http.Request) string {
	return s.Access.TrustedProxies.Client(proxies.ParseAddress(r.RemoteAddr), strings.Join(r.Header.Values("X-Forwarded-For"), ","))
}

// cameByTLS takes a trusted proxy's word for it: the port itself speaks plain HTTP.
func (s *server) cameByTLS(r *http.Request) bool {
	return s.Access.TrustedProxies.Contains(proxies.ParseAddress(r.RemoteAddr)) &&
		strings.EqualFold(proxies.First(r.Header.Get("X-Forwarded-Proto")), "https")
}
