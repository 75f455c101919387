package raftguard

import (
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Guard is the transport passed to Raft. It inspects incoming and outgoing requests to work around the faults of
// hashicorp/raft v1.8.0 that DESIGN.md lists.
type Guard struct {
	Transport
	Config

	out     chan raft.RPC // unbuffered: a send succeeds only when raft's main goroutine is free
	stop    chan struct{}
	stopped sync.Once
	ended   chan struct{}

	heartbeats sync.Map // raft.ServerID → *atomic.Uint64: number of heartbeats that the follower has responded to

	extensions sync.Map // raft.ServerID → extension
}

// Transport is a transport that a Guard can wrap. Without WithPreVote, Raft would skip the pre-vote phase.
type Transport interface {
	raft.Transport
	raft.WithPreVote
	raft.WithClose
}

// Config holds a Guard's dependencies on its node.
type Config struct {
	Log       raft.LogStore
	Snapshots raft.SnapshotStore
	// Applied returns the index of the last entry applied to the state machine.
	Applied func() uint64
	// Term returns the persisted term. Raft persists a term before it acts in that term.
	Term func() uint64
	// Leads reports whether Raft is running and this node is the leader.
	Leads func() bool
	// StaleLeader reports whether Raft is a candidate but still has a leader recorded.
	StaleLeader func() bool
	// Servers returns Raft's latest configuration.
	Servers func() []raft.Server
	// Durable caps an index at the last index that is durable on this node.
	Durable func(index uint64) uint64
	// Vet returns an error for a request that must not reach Raft. The error is returned to the sender.
	Vet func(*raft.RPC) error
	// Snapshotting is a semaphore of capacity 1, held while a snapshot is taken or installed.
	Snapshotting chan struct{}
	// Resends limits how often a follower is sent a snapshot.
	Resends *SnapshotBackoff
	// Reopen shuts Raft down, calls repair, and restarts Raft on the same stores with a new Guard. If that fails, the
	// node must exit.
	Reopen func(repair func() error)
	// BreakLinks closes the connections to a node.
	BreakLinks func(raft.ServerAddress)
	// Installed is called with the result of each snapshot installation: nil on success.
	Installed func(error)
	// Elapsed is a monotonic clock.
	Elapsed func() time.Duration
	Logger  *slog.Logger
}

// New wraps inner in a Guard. Raft closes the Guard, which then closes inner.
func New(inner Transport, c Config) *Guard {
	g := &Guard{Transport: inner, Config: c, out: make(chan raft.RPC), stop: make(chan struct{}), ended: make(chan struct{})}
	go g.run()
	return g
}

// WrapNetwork adds the guards that must see requests exactly as they are sent. The transport must be configured with
// MaxRPCsInFlight. Pass the result to New.
func WrapNetwork(network *raft.NetworkTransport) Transport {
	return &quietTransport{Transport: abortingTransport{network}}
}

// Consumer implements raft.Transport.
func (g *Guard) Consumer() <-chan raft.RPC { return g.out }

// Close implements raft.WithClose.
func (g *Guard) Close() error {
	g.stopped.Do(func() { close(g.stop) })
	<-g.ended
	return g.Transport.Close()
}

// run handles incoming requests other than heartbeats, one at a time.
func (g *Guard) run() {
	defer close(g.ended)
	for {
		select {
		case rpc := <-g.Transport.Consumer():
			g.receive(rpc)
		case <-g.stop:
			return
		}
	}
}

func (g *Guard) receive(rpc raft.RPC) {
	switch request := rpc.Command.(type) {
	case *raft.InstallSnapshotRequest:
		g.install(rpc, request)
		return
	case *raft.AppendEntriesRequest:
		if !g.vetted(&rpc) {
			return
		}
		rpc.Command = g.skipSnapshotted(request)
	case *raft.RequestVoteRequest:
		request.ID = g.knownVoter(request.ID)
	case *raft.RequestPreVoteRequest:
		request.ID = g.knownVoter(request.ID)
	}
	g.pass(rpc)
}

// vetted reports whether Vet accepts the request. If not, it responds to the sender with the error.
func (g *Guard) vetted(rpc *raft.RPC) bool {
	err := g.Vet(rpc)
	if err != nil {
		rpc.Respond(nil, err)
	}
	return err == nil
}

// pass hands rpc to Raft. It returns false if the guard was closed first.
func (g *Guard) pass(rpc raft.RPC) bool {
	select {
	case g.out <- rpc:
		return true
	case <-g.stop:
		return false
	}
}

// SetHeartbeatHandler implements raft.Transport, but discards Raft's handler. That handler runs concurrently with
// Raft's main goroutine and writes the term, state and leader without a lock. It can lower the term, or raise the term
// of a leader that then keeps storing commands.
func (g *Guard) SetHeartbeatHandler(func(raft.RPC)) { g.Transport.SetHeartbeatHandler(g.heartbeat) }

// heartbeat passes a heartbeat to Raft's main goroutine. If that goroutine is busy, for example with an fsync, the
// guard itself acknowledges a heartbeat of the current term, so that a slow disk does not make the leader step down.
// This changes no state on this node, and the leader learns only that the node is reachable.
func (g *Guard) heartbeat(rpc raft.RPC) {
	select {
	case g.out <- rpc:
		return
	default:
	}
	if term := g.Term(); rpc.Command.(*raft.AppendEntriesRequest).Term == term {
		rpc.Respond(&raft.AppendEntriesResponse{Term: term, Success: true}, nil)
		return
	}
	g.pass(rpc)
}
