package awsapi

import (
	"net/url"
	"strings"

	"holdfast.internal/httpapi/proxies"
)

// headerSignedHost is the response header that lists the hosts tried when a signature does not match.
const headerSignedHost = "x-holdfast-signed-host"

// aliases returns the hosts and the path prefix that a client may have signed before a proxy rewrote them. Accepting
// them does not weaken the signature, because each one refers to this service.
func (r *Request) aliases() (hosts []string, prefix string) {
	add := func(scheme, host string) {
		if isHost(host) {
			hosts = append(hosts, host, toggleDefaultPort(scheme, host))
		}
	}
	h := &r.HTTP.Request.Header
	add("http", string(h.Host()))
	add("https", string(h.Host())) // a proxy may have terminated TLS
	if public, err := url.Parse(r.Settings.PublicURL); err == nil {
		add(public.Scheme, public.Host)
		prefix = strings.TrimRight(public.EscapedPath(), "/")
	}
	if r.fromTrustedProxy() {
		scheme, withPort := r.sentTo()
		add(scheme, proxies.First(string(h.Peek("X-Forwarded-Host"))))
		add(scheme, withPort)
	}
	return hosts, prefix
}

// toggleDefaultPort adds the scheme's default port to a host without a port, or removes it if present.
func toggleDefaultPort(scheme, host string) string {
	port := ":80"
	if scheme == "https" {
		port = ":443"
	}
	if (&url.URL{Host: host}).Port() == "" {
		return host + port
	}
	return strings.TrimSuffix(host, port)
}
