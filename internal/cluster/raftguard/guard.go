package raftguard

import (
	"log/slog"
	"sync"

	"github.com/hashicorp/raft"
)

// Guard is the transport that raft is given. It inspects requests in both directions, to keep
// raft v1.8.0 away from the faults that are listed in DESIGN.md.
type Guard struct {
	Transport
	Config

	out     chan raft.RPC // unbuffered: a send succeeds only when raft's main goroutine is free
	stop    chan struct{}
	stopped sync.Once
	ended   chan struct{}

	heartbeats sync.Map // see heartbeatsOf
}

// Transport is what a guard can be put around. Without WithPreVote raft
// would hold elections without asking first.
type Transport interface {
	raft.Transport
	raft.WithPreVote
	raft.WithClose
}

// Config is what a guard needs of its node.
type Config struct {
	Log       raft.LogStore
	Snapshots raft.SnapshotStore
	// Applied is the index of the newest entry that the machine has.
	Applied func() uint64
	// Term is the stored term. Raft stores a term before it acts in it.
	Term func() uint64
	// Leads reports whether raft runs and is the leader.
	Leads func() bool
	// StaleLeader reports whether raft is a candidate and yet has a leader recorded.
	StaleLeader func() bool
	// Servers is raft's latest configuration.
	Servers func() []raft.Server
	// Durable lowers an index to what is durable here.
	Durable func(index uint64) uint64
	// Vet returns an error if raft must not have a request at all. The sender gets that error.
	Vet func(*raft.RPC) error
	// Snapshotting is a semaphore of capacity 1, held while a snapshot is taken or installed.
	Snapshotting chan struct{}
	// Resends limits how often a follower is sent a snapshot.
	Resends *SnapshotBackoff
	// Reopen ends raft, calls repair and starts raft on the same stores, with
	// another guard. If that fails, the node must exit.
	Reopen func(repair func() error)
	// BreakLinks closes the connections to a node.
	BreakLinks func(raft.ServerAddress)
	// Installed hears how the installation of a snapshot ended; nil: well.
	Installed func(error)
	Logger    *slog.Logger
}

// New puts a guard around a transport, which it closes in the end. Raft calls
// Close.
func New(inner Transport, c Config) *Guard {
	g := &Guard{Transport: inner, Config: c, out: make(chan raft.RPC), stop: make(chan struct{}), ended: make(chan struct{})}
	go g.run()
	return g
}

// WrapNetwork adds the guards that must see requests as they go on the wire. The transport must be
// configured with MaxRPCsInFlight, and the result is meant for New.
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

// vetted reports whether raft may have a request, and refuses it otherwise.
func (g *Guard) vetted(rpc *raft.RPC) bool {
	err := g.Vet(rpc)
	if err != nil {
		rpc.Respond(nil, err)
	}
	return err == nil
}

// pass hands rpc to raft; false if the guard was closed.
func (g *Guard) pass(rpc raft.RPC) bool {
	select {
	case g.out <- rpc:
		return true
	case <-g.stop:
		return false
	}
}

// SetHeartbeatHandler implements raft.Transport, and discards raft's handler. That handler runs
// beside raft's main goroutine and writes term, state and leader without a lock: it can lower the
// term, or raise that of a leader which then goes on storing commands.
func (g *Guard) SetHeartbeatHandler(func(raft.RPC)) { g.Transport.SetHeartbeatHandler(g.heartbeat) }

// heartbeat passes a heartbeat to raft's main goroutine. If that is busy, as with an fsync, a
// heartbeat of the current term is acknowledged here, so that the leader does not step down over a
// slow disk. That changes nothing on this node, and the leader learns only that it was reached.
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
