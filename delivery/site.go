package delivery

import (
	"net"
	"net/netip"
	"slices"
	"strconv"
)

// Site holds the facts about this node and its cluster that are needed to decide which addresses may be dialed.
type Site struct {
	// Loopback is true if the API listens only on loopback. All subscribers are then on this machine, so loopback
	// endpoints are allowed.
	Loopback bool
	// Ports lists the peer and admin ports of all members, as HOST:PORT. A host may be a DNS name. An unspecified
	// address (0.0.0.0 or ::) matches every loopback address.
	Ports []string
}

func (s Site) equal(other Site) bool {
	return s.Loopback == other.Loopback && slices.Equal(s.Ports, other.Ports)
}

// hostsWith returns the hosts on which a cluster member uses the given port as its peer or admin port.
func (s Site) hostsWith(port uint16) []string {
	var hosts []string
	want := strconv.Itoa(int(port))
	for _, address := range s.Ports {
		if host, p, err := net.SplitHostPort(address); err == nil && p == want {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// ListenerPorts returns the Site.Ports entries for a listener on this machine: its address and, if it listens on the
// unspecified address, its port on every network interface.
func ListenerPorts(address string) ([]string, error) {
	ports := []string{address}
	listener, err := netip.ParseAddrPort(address)
	if err != nil || !listener.Addr().IsUnspecified() {
		return ports, nil
	}
	interfaces, err := net.InterfaceAddrs()
	for _, a := range interfaces {
		if network, err := netip.ParsePrefix(a.String()); err == nil && network.Addr().IsGlobalUnicast() {
			ports = append(ports, netip.AddrPortFrom(network.Addr(), listener.Port()).String())
		}
	}
	return ports, err
}
