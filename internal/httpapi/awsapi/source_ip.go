package awsapi

import (
	"bytes"
	"net/netip"
)

// SourceIP is what policies and the audit log take for the source of a request.
func (r *Request) SourceIP() string {
	if r.call != nil {
		return r.call.SourceIP
	}
	forwardedFor := bytes.Join(r.HTTP.Request.Header.PeekAll("X-Forwarded-For"), []byte(","))
	return r.Config.TrustedProxies.Client(r.peer(), string(forwardedFor))
}

func (r *Request) fromTrustedProxy() bool { return r.Config.TrustedProxies.Contains(r.peer()) }

func (r *Request) peer() netip.Addr {
	address, _ := netip.AddrFromSlice(r.HTTP.RemoteIP())
	return address.Unmap()
}
