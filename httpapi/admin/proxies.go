package admin

import (
	"net/http"
	"strings"

	"holdfast.internal/httpapi/proxies"
)

// clientAddress returns the client's IP address for policies and the audit log, honoring trusted proxies.
func (s *server) clientAddress(r *http.Request) string {
	return s.Access.TrustedProxies.Client(proxies.ParseAddress(r.RemoteAddr), strings.Join(r.Header.Values("X-Forwarded-For"), ","))
}

// cameByTLS reports whether the client used TLS, according to a trusted proxy's header or else the connection itself.
func (s *server) cameByTLS(r *http.Request) bool {
	forwarded := proxies.First(r.Header.Get("X-Forwarded-Proto"))
	if forwarded != "" && s.Access.TrustedProxies.Contains(proxies.ParseAddress(r.RemoteAddr)) {
		return strings.EqualFold(forwarded, "https")
	}
	return r.TLS != nil
}

// isUnencrypted reports whether operators reach the port over a network without TLS. A trusted proxy
// alone proves nothing, since it may serve only the API port.
func (s *server) isUnencrypted() bool {
	behindTLSProxy := len(s.Access.TrustedProxies) > 0 && strings.HasPrefix(s.Node.Settings().ConsoleURL, "https://")
	return s.Access.PlainOnNetwork && !behindTLSProxy
}
