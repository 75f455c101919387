package admin

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// clientAddress is the peer of a request or, behind trusted proxies, the last address in
// X-Forwarded-For that is none of them. It is empty if a proxy has named something else.
func (s *server) clientAddress(r *http.Request) string {
	client := parseAddress(r.RemoteAddr)
	hops := strings.Fields(strings.ReplaceAll(strings.Join(r.Header.Values("X-Forwarded-For"), " "), ",", " "))
	for _, hop := range slices.Backward(hops) {
		if !s.isTrustedProxy(client) {
			break
		}
		if client = parseAddress(hop); !client.IsValid() {
			return ""
		}
	}
	return client.String()
}

// cameByTLS takes a trusted proxy's word for it: the port itself speaks plain HTTP.
func (s *server) cameByTLS(r *http.Request) bool {
	return s.isTrustedProxy(parseAddress(r.RemoteAddr)) && strings.EqualFold(r.Header.Get("X-Forwarded-Proto"), "https")
}

func (s *server) isTrustedProxy(address netip.Addr) bool {
	return slices.ContainsFunc(s.Access.TrustedProxies, func(network netip.Prefix) bool { return network.Contains(address) })
}

// parseAddress reads an address with or without a port. What is neither gives an invalid one.
func parseAddress(text string) netip.Addr {
	if withPort, err := netip.ParseAddrPort(text); err == nil {
		return withPort.Addr().Unmap()
	}
	address, _ := netip.ParseAddr(text)
	return address.Unmap()
}
