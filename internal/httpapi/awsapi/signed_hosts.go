package awsapi

import (
	"net/url"
	"strings"

	"holdfast.internal/httpapi/proxies"
)

// headerSignedHost tells a client whose signature does not match which hosts were tried.
const headerSignedHost = "x-holdfast-signed-host"

// aliases are the hosts, and the prefix of the path, that a client may have signed before a proxy
// changed them. None weakens a signature: each names this service.
func (r *Request) aliases() (hosts []string, prefix string) {
	add := func(scheme, host string) {
		if isHost(host) {
			hosts = append(hosts, host, toggleDefaultPort(scheme, host))
		}
	}
	h := &r.HTTP.Request.Header
	add("http", string(h.Host()))
	add("https", string(h.Host())) // which may have ended at a proxy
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

// toggleDefaultPort takes the default port of a scheme off a host, or puts it on one without a port.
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
