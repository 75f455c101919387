package awsapi

import (
	"net"
	"strings"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/proxies"
)

// BaseURL returns the URL at which this client can reach the service: the public-url setting, or else the address to
// which the request was sent.
func (r *Request) BaseURL() string {
	if r.Settings.PublicURL != "" {
		return strings.TrimRight(r.Settings.PublicURL, "/")
	}
	if r.call != nil {
		return r.call.APIURL
	}
	scheme, host := r.sentTo()
	return scheme + "://" + host
}

// sentTo returns the scheme and host that the client used, taking a trusted proxy's X-Forwarded headers into account.
func (r *Request) sentTo() (scheme, host string) {
	scheme, host = "http", string(r.HTTP.Request.Header.Host())
	if !isHost(host) { // an HTTP/1.0 request may have no Host header
		host = r.HTTP.LocalAddr().String()
	}
	if r.HTTP.IsTLS() {
		scheme = "https"
	}
	if r.fromTrustedProxy() {
		return forwarded(&r.HTTP.Request.Header, scheme, host)
	}
	return scheme, host
}

// forwarded overrides scheme and host with the X-Forwarded headers. If a header has several values, it uses the first,
// which comes from the proxy closest to the client.
func forwarded(h *fasthttp.RequestHeader, scheme, host string) (string, string) {
	first := func(name string) string { return proxies.First(string(h.Peek(name))) }
	if proto := strings.ToLower(first("X-Forwarded-Proto")); proto == "http" || proto == "https" {
		scheme = proto
	}
	if value := first("X-Forwarded-Host"); isHost(value) {
		host = value
	}
	port := first("X-Forwarded-Port")
	if !isPort(port) {
		return scheme, host
	}
	if bare, _, err := net.SplitHostPort(host); err == nil {
		host = bare
		if strings.Contains(bare, ":") {
			host = "[" + bare + "]"
		}
	}
	if scheme == "http" && port == "80" || scheme == "https" && port == "443" {
		return scheme, host
	}
	return scheme, host + ":" + port
}

// isHost reports whether s may be the host of a URL, with or without a port.
func isHost(s string) bool {
	for i := 0; i < len(s); i++ {
		c := s[i]
		if c <= ' ' || c > '~' || strings.IndexByte(`/\?#@"<>`, c) >= 0 {
			return false
		}
	}
	return s != ""
}

func isPort(s string) bool {
	return s != "" && len(s) <= 5 && strings.Trim(s, "0123456789") == ""
}
