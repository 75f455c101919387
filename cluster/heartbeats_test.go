package cluster

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/cluster/raftguard"
)

// heartbeatTap is a transport that exposes Raft's heartbeat handler to the test.
type heartbeatTap struct {
	raftguard.Transport
	handle func(raft.RPC)
}

func (h *heartbeatTap) SetHeartbeatHandler(handle func(raft.RPC)) { h.handle = handle }

func TestDeposedLeaderStoresNothingInItsSuccessorsTerm(t *testing.T) {
	inBubble(t, func(t *testing.T, n *Node) {
		g := n.group
		tap := &heartbeatTap{Transport: g.transport()}
		g.transport = func() raftguard.Transport { return tap }
		if err := g.reopen(func() error { return nil }); err != nil {
			t.Fatal(err)
		}
		send(t, n, "it leads again", 0)
		synctest.Wait()
		r, response := g.raft.Load(), make(chan raft.RPCResponse, 1)
		last := r.LastIndex()
		header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("l"), Addr: []byte("l")}
		tap.handle(raft.RPC{Command: &raft.AppendEntriesRequest{RPCHeader: header, Term: r.CurrentTerm() + 1}, RespChan: response})
		<-response
		if err := r.Apply(fixedTime(nil), 0).Error(); !errors.Is(err, raft.ErrNotLeader) || r.LastIndex() != last {
			t.Errorf("got %v and %d new entries, want ErrNotLeader and none", err, r.LastIndex()-last)
		}
	})
}

func TestFollowersRespondToHeartbeatsWhileTheySync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startCrashRun(t, 3)
		for _, i := range r.order[1:] {
			r.disk(i).syncUpTo(r.base)
		}
		r.send(r.order[0], "held up")
		letNewsSpread()
		if r.leader() != r.order[0] {
			t.Error("the leader stepped down")
		}
	})
}
