// Package proxies reads what reverse proxies tell of a client, alike for the API port and the admin port.
package proxies

import (
	"net/netip"
	"slices"
	"strings"
)

// Trusted are the networks of the proxies whose X-Forwarded headers are believed.
type Trusted []netip.Prefix

// Contains reports whether an address is that of a trusted proxy.
func (t Trusted) Contains(address netip.Addr) bool {
	return slices.ContainsFunc(t, func(network netip.Prefix) bool { return network.Contains(address) })
}

// Client is the peer or, behind trusted proxies, the last address in X-Forwarded-For that is none
// of theirs. What stands before that, anybody may have written. It is empty if a proxy has named
// something other than an address.
func (t Trusted) Client(peer netip.Addr, forwardedFor string) string {
	client := peer
	for _, hop := range slices.Backward(strings.FieldsFunc(forwardedFor, func(c rune) bool { return c == ',' })) {
		if !t.Contains(client) {
			break
		}
		client = ParseAddress(strings.TrimSpace(hop))
	}
	if !client.IsValid() {
		return ""
	}
	return client.String()
}

// ParseAddress reads an address, with or without a port, into the form that networks can contain.
// What is none gives the zero Addr.
func ParseAddress(text string) netip.Addr {
	address, err := netip.ParseAddr(text)
	if err != nil {
		withPort, _ := netip.ParseAddrPort(text)
		address = withPort.Addr()
	}
	return address.Unmap().WithZone("")
}

// First is the value, in X-Forwarded-Proto, -Host or -Port, of the proxy that saw the client.
func First(list string) string {
	value, _, _ := strings.Cut(list, ",")
	return strings.TrimSpace(value)
}
