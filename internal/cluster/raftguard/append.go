package raftguard

import "github.com/hashicorp/raft"

// skipSnapshotted returns the request without the part that this node's snapshot covers.
//
// Raft v1.8.0 looks for the previous entry in the log only, unless that is its very last entry. So
// it rejects a request that begins at or before the snapshot, as the repetition of one whose
// response was lost may, and the leader falls back to sending snapshots for ever. A snapshot holds
// committed entries, which every current leader has: the consistency check can be left out, and raft
// leaves it out for a previous index of 0.
func (g *Guard) skipSnapshotted(request *raft.AppendEntriesRequest) *raft.AppendEntriesRequest {
	previous := request.PrevLogEntry
	if last, err := g.Log.LastIndex(); err != nil || previous > 0 && previous == last {
		return request // the usual case, which must not wait for the snapshot store
	}
	snapshot, err := NewestSnapshot(g.Snapshots)
	if err != nil || snapshot.Index == 0 || previous > snapshot.Index {
		return request
	}
	covered := min(snapshot.Index-previous, uint64(len(request.Entries)))
	term := request.PrevLogTerm
	if covered > 0 {
		term = request.Entries[covered-1].Term
	}
	if previous+covered == snapshot.Index && term != snapshot.Term {
		return request
	}
	rest := *request
	rest.PrevLogEntry, rest.PrevLogTerm, rest.Entries = 0, 0, request.Entries[covered:]
	rest.LeaderCommitIndex = min(request.LeaderCommitIndex, lastIndexOf(request)) // older releases do not limit it
	return &rest
}

// lastIndexOf is the index up to which a follower's log matches the leader's after the request.
func lastIndexOf(request *raft.AppendEntriesRequest) uint64 {
	return request.PrevLogEntry + uint64(len(request.Entries))
}
