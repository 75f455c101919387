package peer

import (
	"fmt"
	"net"
	"strings"

	"github.com/hashicorp/raft"
)

// Target identifies a remote node by name and address.
type Target struct {
	// Name is the node name that the server at Address must present.
	Name string
	// Address is the host:port of the node's peer port.
	Address string
}

// String formats t as name=host:port, as in the --cluster flag.
func (t Target) String() string { return t.Name + "=" + t.Address }

// RaftAddress returns t as a server address for Raft's configuration. It includes the name because Raft dials by
// address alone, and the handshake must verify which node responds.
func (t Target) RaftAddress() raft.ServerAddress { return raft.ServerAddress(t.String()) }

// ParseTarget parses the NAME=HOST:PORT format of Target.String and of Raft addresses.
func ParseTarget(s string) (Target, error) {
	name, address, found := strings.Cut(s, "=")
	if !found || name == "" || address == "" {
		return Target{}, fmt.Errorf("parse peer %q: expected NAME=HOST:PORT", s)
	}
	return Target{Name: name, Address: address}, nil
}

// SplitAddress returns the host of a HOST:PORT address. It does not resolve the host, but requires a valid port: 0 to
// 65535, or a service name.
func SplitAddress(address string) (host string, err error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return "", fmt.Errorf("split address: %w", err)
	}
	if _, err := net.LookupPort("tcp", port); err != nil {
		return "", fmt.Errorf("split address %s: %w", address, err)
	}
	return host, nil
}
