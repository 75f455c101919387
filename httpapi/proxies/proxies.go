// Package proxies interprets the X-Forwarded headers of reverse proxies, for both the API port and the admin port.
package proxies

import (
	"net/netip"
	"slices"
	"strings"
)

// Trusted lists the networks of the proxies whose X-Forwarded headers are trusted.
type Trusted []netip.Prefix

// Contains reports whether an address is that of a trusted proxy.
func (t Trusted) Contains(address netip.Addr) bool {
	return slices.ContainsFunc(t, func(network netip.Prefix) bool { return network.Contains(address) })
}

// Client returns the client's address: peer or, if peer is a trusted proxy, the last address in X-Forwarded-For that is
// not a trusted proxy. Earlier entries can be forged. It returns "" if a proxy supplied an invalid address.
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

// ParseAddress parses an IP address, with or without a port, and normalizes it for netip.Prefix.Contains. Invalid input
// yields the zero Addr.
func ParseAddress(text string) netip.Addr {
	address, err := netip.ParseAddr(text)
	if err != nil {
		withPort, _ := netip.ParseAddrPort(text)
		address = withPort.Addr()
	}
	return address.Unmap().WithZone("")
}

// First returns the first value of X-Forwarded-Proto, -Host or -Port, which the proxy nearest the client set.
func First(list string) string {
	value, _, _ := strings.Cut(list, ",")
	return strings.TrimSpace(value)
}
