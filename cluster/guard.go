package cluster

import (
	"log/slog"
	"sync"

	"github.com/hashicorp/raft"

	"holdfast.internal/wal"
)

// guard is the transport that raft is given. It inspects requests in both directions, to keep
// raft v1.8.0 away from the faults that are listed under "Raft guards" in DESIGN.md.
type guard struct {
	raft.Transport
	raft.WithPreVote
	guardConfig

	out     chan raft.RPC // unbuffered: a send succeeds only when raft's main goroutine is free
	stop    chan struct{}
	stopped sync.Once
	ended   chan struct{}
}

// guardedTransport is what a guard can be put around. Without WithPreVote raft
// would hold elections without asking first.
type guardedTransport interface {
	raft.Transport
	raft.WithPreVote
}

// guardConfig is what a guard needs of its node.
type guardConfig struct {
	log       raft.LogStore
	snapshots raft.SnapshotStore
	// applied is the index of the newest entry that the machine has.
	applied func() uint64
	// term is the stored term. Raft stores a term before it acts in it.
	term func() uint64
	// leads reports whether raft runs and is the leader.
	leads func() bool
	// staleLeader reports whether raft is a candidate and yet has a leader recorded.
	staleLeader func() bool
	// servers is raft's latest configuration.
	servers func() []raft.Server
	// durable lowers an index to what is durable here.
	durable func(index uint64) uint64
	// vet reports whether raft may have a request at all.
	vet func(*raft.RPC) bool
	// snapshotting is a semaphore of capacity 1, held while a snapshot is taken or installed.
	snapshotting chan struct{}
	// resends limits how often a follower is sent a snapshot.
	resends *snapshotBackoff
	// reopen ends raft, calls repair and starts raft on the same stores, with
	// another guard.
	reopen func(repair func() error) error
	// breakLinks closes the connections to a node.
	breakLinks func(raft.ServerAddress)
	// installed hears how the installation of a snapshot ended; nil: well.
	installed func(error)
	// fatal is called when reopen failed.
	fatal  func(error)
	logger *slog.Logger
}

// newGuard puts a guard around a transport, which it closes in the end. Raft calls
// Close.
func newGuard(inner guardedTransport, c guardConfig) *guard {
	g := &guard{
		Transport: inner, WithPreVote: inner, guardConfig: c,
		out: make(chan raft.RPC), stop: make(chan struct{}), ended: make(chan struct{}),
	}
	go g.run()
	return g
}

// Consumer implements raft.Transport.
func (g *guard) Consumer() <-chan raft.RPC { return g.out }

// Close implements raft.WithClose.
func (g *guard) Close() error {
	g.stopped.Do(func() { close(g.stop) })
	<-g.ended
	if inner, ok := g.Transport.(raft.WithClose); ok {
		return inner.Close()
	}
	return nil
}

// run handles incoming requests other than heartbeats, one at a time.
func (g *guard) run() {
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

func (g *guard) receive(rpc raft.RPC) {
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
func (g *guard) vetted(rpc *raft.RPC) bool {
	if g.vet(rpc) {
		return true
	}
	rpc.Respond(nil, wal.ErrCommitted)
	return false
}

// pass hands rpc to raft; false if the guard was closed.
func (g *guard) pass(rpc raft.RPC) bool {
	select {
	case g.out <- rpc:
		return true
	case <-g.stop:
		return false
	}
}
