package httpapi

import (
	"bytes"
	"net"
	"net/netip"
	"slices"
	"strings"
)

// sourceIP is the address of the client: the peer or, behind trusted proxies, the last address in
// X-Forwarded-For that is none of theirs. What stands before that, anybody may have written. It is
// empty if a proxy has named something else than an address.
func (r *request) sourceIP() string {
	source := r.http.RemoteIP()
	list := bytes.Join(r.http.Request.Header.PeekAll("X-Forwarded-For"), []byte(","))
	for _, hop := range slices.Backward(strings.FieldsFunc(string(list), func(c rune) bool { return c == ',' })) {
		if !r.server.trusts(&net.TCPAddr{IP: source}) {
			break
		}
		hop = strings.TrimSpace(hop)
		if host, _, err := net.SplitHostPort(hop); err == nil { // some load balancers add the port
			hop = host
		}
		addr, err := netip.ParseAddr(hop)
		if err != nil {
			return ""
		}
		source = addr.AsSlice()
	}
	return source.String()
}
