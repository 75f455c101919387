package httpapi

import (
	"bytes"
	"net/netip"
)

// sourceIP is what policies and the audit log take for the source of a request.
func (r *request) sourceIP() string {
	if r.call != nil {
		return r.call.SourceIP
	}
	forwardedFor := bytes.Join(r.http.Request.Header.PeekAll("X-Forwarded-For"), []byte(","))
	return r.server.config.TrustedProxies.Client(r.peer(), string(forwardedFor))
}

func (r *request) fromTrustedProxy() bool { return r.server.config.TrustedProxies.Contains(r.peer()) }

func (r *request) peer() netip.Addr {
	address, _ := netip.AddrFromSlice(r.http.RemoteIP())
	return address.Unmap()
}
