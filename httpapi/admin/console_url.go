package admin

import (
	"net"
	"net/url"
	"strings"

	"holdfast.internal/raftfsm"
)

const consolePath = "/console"

// ConsoleURL returns the URL of a console page, based on the console-url setting, or "" if the setting is empty.
func ConsoleURL(settings raftfsm.Settings, page ...string) string {
	if settings.ConsoleURL == "" {
		return ""
	}
	return publicAdminURL(settings) + consolePath + "/" + strings.Join(each(page, url.PathEscape), "/")
}

// publicAdminURL returns the admin port's public URL: the console-url setting without its optional /console suffix.
func publicAdminURL(settings raftfsm.Settings) string {
	if port, ok := strings.CutSuffix(settings.ConsoleURL, consolePath); ok && !strings.HasSuffix(port, "/") { // in http://console, the suffix is the host name
		return port
	}
	return settings.ConsoleURL
}

// memberConsoleURL returns the console URL of a member whose admin port listens on HOST:PORT, or https://HOST:PORT with
// TLS. It returns "" if that is a loopback address on another machine.
func memberConsoleURL(listens, peer string) string {
	scheme := "http://"
	if address, ok := strings.CutPrefix(listens, "https://"); ok {
		scheme, listens = "https://", address
	}
	host, port, err := net.SplitHostPort(listens)
	peerHost, _, _ := net.SplitHostPort(peer)
	if net.ParseIP(host).IsUnspecified() {
		host = peerHost
	}
	if err != nil || isLoopback(host) && !isLoopback(peerHost) {
		return ""
	}
	return scheme + net.JoinHostPort(host, port) + consolePath + "/"
}

// hasHost reports whether the URL in address has the given host, which must be normalized by hostName.
func hasHost(address, host string) bool {
	u, err := url.Parse(address)
	return err == nil && host != "" && hostName(u.Host) == host
}
