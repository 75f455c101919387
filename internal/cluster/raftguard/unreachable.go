package raftguard

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// heartbeatsOf returns the counter of the heartbeats that a follower has responded to.
func (g *Guard) heartbeatsOf(id raft.ServerID) *atomic.Uint64 {
	count, ok := g.heartbeats.Load(id)
	if !ok {
		count, _ = g.heartbeats.LoadOrStore(id, new(atomic.Uint64))
	}
	return count.(*atomic.Uint64)
}

// awaitFollower waits, after a failed request, until the follower responds to a heartbeat, so that an outage adds at
// most one failure to Raft's backoff. It returns false if this node no longer leads in that term, or the follower at
// that address has left the configuration.
//
// It polls, because Raft closes the guard only after this method returns.
func (g *Guard) awaitFollower(id raft.ServerID, target raft.ServerAddress, term uint64) bool {
	count := g.heartbeatsOf(id)
	isFollower := func(s raft.Server) bool { return s.ID == id && s.Address == target }
	for before := count.Load(); g.Leads() && g.checkTerm(term) == nil && slices.ContainsFunc(g.Servers(), isFollower); time.Sleep(resendPoll) {
		if count.Load() != before {
			return true
		}
	}
	return false
}
