package raftguard

import "github.com/hashicorp/raft"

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
