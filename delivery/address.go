package delivery

import (
	"net/netip"
	"slices"
)

// addressRule decides which IP addresses deliveries may connect to. It does no I/O.
type addressRule struct {
	allowLoopback bool
	denyPrivate   bool
	allow, deny   []netip.Prefix
}

// refusal is the reason why an address is blocked.
type refusal string

const (
	notRefused         refusal = ""
	refusedUnspecified refusal = "it is unspecified"
	refusedMulticast   refusal = "it is multicast or broadcast"
	refusedLinkLocal   refusal = "it is link-local"
	refusedMetadata    refusal = "it is a cloud's metadata service"
	refusedMember      refusal = "it is a peer or admin port of this cluster"
	refusedDenied      refusal = "it is in sns-deny"
	refusedLoopback    refusal = "it is loopback while the API is open to the network, and not in sns-allow"
	refusedPrivate     refusal = "it is private while sns-deny-private is set, and not in sns-allow"
	refusedAmbiguous   refusal = "it is neither a name nor an address in its usual form"
)

var (
	thisNetwork = netip.MustParsePrefix("0.0.0.0/8")
	broadcast   = netip.MustParseAddr("255.255.255.255")

	// metadataServices lists the cloud metadata endpoints that the check for link-local addresses does not cover.
	metadataServices = []netip.Prefix{
		netip.MustParsePrefix("fd00:ec2::/64"),          // AWS
		netip.MustParsePrefix("fd20:ce::254/128"),       // Google
		netip.MustParsePrefix("168.63.129.16/32"),       // Azure
		netip.MustParsePrefix("100.100.100.200/32"),     // Alibaba
		netip.MustParsePrefix("192.0.0.192/32"),         // Oracle
		netip.MustParsePrefix("fd00:c1::a9fe:a9fe/128"), // Oracle
	}

	// alsoPrivate lists site-internal networks that netip.Addr.IsPrivate does not cover.
	alsoPrivate = []netip.Prefix{
		netip.MustParsePrefix("100.64.0.0/10"),  // shared address space, RFC 6598
		netip.MustParsePrefix("198.18.0.0/15"),  // benchmarking, RFC 2544
		netip.MustParsePrefix("240.0.0.0/4"),    // reserved, but used for pod networks
		netip.MustParsePrefix("fec0::/10"),      // site-local, RFC 3879
		netip.MustParsePrefix("64:ff9b:1::/48"), // local-use IPv4/IPv6 translation, RFC 8215
	}

	// endInIPv4 lists the IPv6 networks whose addresses embed their IPv4 destination in the last four bytes.
	endInIPv4 = []netip.Prefix{
		netip.MustParsePrefix("::/96"),           // IPv4-compatible, RFC 4291
		netip.MustParsePrefix("::ffff:0:0:0/96"), // IPv4-translated, RFC 2765
		netip.MustParsePrefix("64:ff9b::/96"),    // NAT64, RFC 6052
		netip.MustParsePrefix("64:ff9b:1::/96"),
	}
	sixToFour = netip.MustParsePrefix("2002::/16") // 6to4, RFC 3056
)

// check returns why an address, or the IPv4 address embedded in it, is blocked, or notRefused. The argument members
// lists the addresses on which the destination port is one of this cluster's own ports.
func (r addressRule) check(address netip.Addr, members []netip.Addr) refusal {
	address = canonical(address)
	if inner, ok := embeddedIPv4(address); ok {
		if why := r.check(inner, members); why != notRefused {
			return why
		}
	}
	if why := alwaysRefused(address, members); why != notRefused {
		return why
	}
	// The longest matching prefix wins, so that either list can define exceptions to the other.
	allowed, denied := longestMatch(r.allow, address), longestMatch(r.deny, address)
	switch {
	case allowed > denied:
		return notRefused
	case denied >= 0:
		return refusedDenied
	case address.IsLoopback() && !r.allowLoopback:
		return refusedLoopback
	case r.denyPrivate && (address.IsPrivate() || contains(alsoPrivate, address)):
		return refusedPrivate
	}
	return notRefused
}

func alwaysRefused(address netip.Addr, members []netip.Addr) refusal {
	listens := func(member netip.Addr) bool {
		member = canonical(member)
		return member == address || member.IsUnspecified() && address.IsLoopback()
	}
	switch {
	case address.IsUnspecified() || thisNetwork.Contains(address):
		return refusedUnspecified
	case address.IsMulticast() || address == broadcast:
		return refusedMulticast
	case address.IsLinkLocalUnicast():
		return refusedLinkLocal
	case contains(metadataServices, address):
		return refusedMetadata
	case slices.ContainsFunc(members, listens):
		return refusedMember
	}
	return notRefused
}

// canonical removes the zone and any IPv4-in-IPv6 mapping, either of which would keep a prefix from matching the
// address.
func canonical(address netip.Addr) netip.Addr { return address.WithZone("").Unmap() }

func embeddedIPv4(address netip.Addr) (netip.Addr, bool) {
	bytes := address.As16()
	switch {
	case contains(endInIPv4, address) && !address.IsLoopback():
		return netip.AddrFrom4([4]byte(bytes[12:])), true
	case sixToFour.Contains(address):
		return netip.AddrFrom4([4]byte(bytes[2:6])), true
	}
	return netip.Addr{}, false
}

func contains(networks []netip.Prefix, address netip.Addr) bool {
	return longestMatch(networks, address) >= 0
}

// longestMatch returns the length of the longest prefix in networks that contains address, or -1 if none does.
func longestMatch(networks []netip.Prefix, address netip.Addr) int {
	longest := -1
	for _, network := range networks {
		if network.Contains(address) {
			longest = max(longest, network.Bits())
		}
	}
	return longest
}
