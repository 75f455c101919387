package servecmd

import (
	"fmt"
	"log/slog"
	"net"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/cli/cmdutil"
)

// members parses and validates the nodes listed in --cluster.
func (f *serveFlags) members() ([]peer.Target, error) {
	var members []peer.Target
	for _, text := range f.Cluster {
		member, err := peer.ParseTarget(text)
		if err != nil {
			return nil, fmt.Errorf("--cluster %q: expected NAME=HOST:PORT for each member", text)
		}
		members = append(members, member)
	}
	if len(members) == 0 {
		return nil, nil
	}
	if err := cluster.CheckMembers(members, f.Node); err != nil {
		return nil, fmt.Errorf("--cluster: %w", err)
	}
	return members, nil
}

// checkCluster validates --cluster and the related peer flags.
func (f *serveFlags) checkCluster() error {
	members, err := f.members()
	if err != nil {
		return err
	}
	certificates := f.PeerCA != "" || f.PeerCert != "" || f.PeerKey != ""
	switch {
	case len(members) == 0 && (certificates || f.InsecurePeers || f.Peer != ""):
		return fmt.Errorf("--peer, --insecure-peers, --peer-ca, --peer-cert and --peer-key apply only to a cluster: list its members with --cluster")
	case f.Founder != "" && addressOf(members, f.Founder) == "":
		return fmt.Errorf("--founder %q: expected the name of a node in --cluster", f.Founder)
	case len(members) == 0:
		return nil
	case certificates && f.InsecurePeers:
		return fmt.Errorf("--insecure-peers cannot be combined with --peer-ca, --peer-cert or --peer-key")
	case !certificates && !f.InsecurePeers:
		return fmt.Errorf("members of a cluster need --peer-ca, --peer-cert and --peer-key for mTLS (see holdfast cert --help), or --insecure-peers for a test on one machine")
	case certificates && (f.PeerCA == "" || f.PeerCert == "" || f.PeerKey == ""):
		return fmt.Errorf("--peer-ca, --peer-cert and --peer-key must be set together")
	}
	if err := f.checkPeerPort(members); err != nil {
		return err
	}
	if f.InsecurePeers && !f.Insecure {
		return f.checkLoopback(members)
	}
	return nil
}

// checkPeerPort rejects a --peer address that the other members would not reach: they dial this node's address in
// --cluster. The two addresses may differ behind a proxy or NAT, but not in the port alone.
func (f *serveFlags) checkPeerPort(members []peer.Target) error {
	listens, told := f.peerAddress(members), addressOf(members, f.Node)
	if _, err := peer.SplitAddress(listens); err != nil {
		return fmt.Errorf("--peer %q: expected HOST:PORT", f.Peer)
	}
	host, port, _ := net.SplitHostPort(listens)
	toldHost, toldPort, _ := net.SplitHostPort(told) // members() has already validated this address
	switch {
	case toldPort == "0":
		return fmt.Errorf("--cluster: other members cannot connect to port 0: specify the peer port of %q", f.Node)
	case host == toldHost && port != toldPort:
		return fmt.Errorf("--peer %s: the other members connect to %q at %s (--cluster), so the ports must match", f.Peer, f.Node, told)
	}
	return nil
}

// checkLoopback rejects unencrypted peer traffic on non-loopback addresses, because anyone who could reach the peer
// port could write to the Raft log.
func (f *serveFlags) checkLoopback(members []peer.Target) error {
	addresses := []string{f.peerAddress(members)}
	for _, m := range members {
		addresses = append(addresses, m.Address)
	}
	for _, address := range addresses {
		if host, err := peer.SplitAddress(address); err != nil || !cmdutil.IsLoopback(host) {
			return fmt.Errorf("--insecure-peers allows only loopback addresses, and %s is not one: create certificates (see holdfast cert --help), or add --insecure", address)
		}
	}
	return nil
}

// peerAddress returns the listen address of this node's peer port.
func (f *serveFlags) peerAddress(members []peer.Target) string {
	if f.Peer != "" {
		return f.Peer
	}
	return addressOf(members, f.Node)
}

func addressOf(members []peer.Target, name string) string {
	for _, m := range members {
		if m.Name == name {
			return m.Address
		}
	}
	return ""
}

// peerCredentials loads the mTLS credentials for peer traffic. It returns nil for a single node or --insecure-peers.
func (f *serveFlags) peerCredentials(log *slog.Logger) (*peer.Credentials, error) {
	if f.InsecurePeers || len(f.Cluster) == 0 {
		return nil, nil
	}
	return peer.LoadCredentials(f.PeerCA, f.PeerCert, f.PeerKey, f.Node, log)
}
