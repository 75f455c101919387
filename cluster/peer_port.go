package cluster

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cluster/raftguard"
)

const (
	// raftPool is the number of connections that Raft keeps to each member, and raftIOTimeout is the timeout of one
	// Raft RPC.
	raftPool      = 3
	raftIOTimeout = 3 * time.Second
)

// openPort creates the peer port and the components that use it. The port does not serve requests yet.
func (n *Node) openPort(id store.Identity) {
	c := n.config
	n.bootstrapper = &bootstrapper{
		self: n.members.self, others: n.members.others(), identity: id, log: c.Logger,
		founder:    c.Founder,
		encrypted:  n.stores.Encrypted,
		elapsed:    c.Elapsed,
		members:    n.members.others,
		membership: func() membership { return n.group.membership() },
		enforcedAt: n.enforcedAt,
		peerAccess: &n.peerAccess,
		call:       n.call,
		write:      n.stores.Identify,
		bootstrap:  func(servers []raft.Server) error { return n.group.bootstrap(servers) },
	}
	gate := &gate{group: func() *group { return n.group }, hangUp: n.hangUp, superseded: n.noticeSuperseded}
	n.port = peer.New(c.PeerListener, peer.Config{
		Name: c.NodeName, Advertise: n.members.self.Address, ClusterID: n.bootstrapper.clusterID,
		Credentials: c.PeerCredentials, Logger: c.Logger, Dial: c.peerDial, Gate: gate, Claimed: n.bootstrapper.noteClaim,
		Supersedes: n.supersedes, Superseded: n.noticeSuperseded,
	})
	n.pings = &pings{
		members: n.members, call: n.call, elapsed: c.Elapsed, log: c.Logger,
		applied: n.machine.AppliedIndex, heard: n.heard,
	}
	n.port.Handle(peer.MethodBootstrap, n.bootstrapper.respond)
	n.port.Handle(peer.MethodMembers, n.handleChange)
	n.port.Handle(peer.MethodLeave, n.handleLeave)
	n.port.Handle(peer.MethodPing, n.pong)
	n.port.Handle(peer.MethodReport, n.handleReport)
	n.port.Handle(peer.MethodLeaderQuery, n.serveLeaderQuery)
	n.port.Handle(peer.MethodLocalCounts, n.serveLocalCounts)
	n.port.Handle(peer.MethodBody, n.damage.respond)
}

func (n *Node) call(ctx context.Context, to peer.Target, method byte, request []byte) ([]byte, error) {
	return n.port.Call(ctx, to, method, request)
}

// transport creates the network transport for a Raft instance.
func (n *Node) transport() raftguard.Transport {
	network := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: n.port.Raft(0), MaxPool: raftPool, MaxRPCsInFlight: raftguard.MaxRPCsInFlight, Timeout: raftIOTimeout,
		ServerAddressProvider: addressBook{n.members}, Logger: newRaftLogger(n.config.Logger),
	})
	return raftguard.WrapNetwork(network)
}

// breakLinks closes the connections to the member at a raft address.
func (n *Node) breakLinks(address raft.ServerAddress) {
	if target, err := peer.ParseTarget(string(address)); err == nil {
		n.port.CloseConnectionsOf(target.Name)
	}
}

// hangUp closes the connections with all members.
func (n *Node) hangUp() {
	for _, t := range n.members.others() {
		n.port.CloseConnectionsOf(t.Name)
	}
}
