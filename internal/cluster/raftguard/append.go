package raftguard

import "github.com/hashicorp/raft"

// skipSnapshotted returns the request without the entries that this node's snapshot covers.
//
// Raft v1.8.0 looks up the previous entry only in the log, unless it is the node's very last entry. It therefore
// rejects a request that starts at or before the snapshot, such as a retry after a lost response, and the leader then
// resends snapshots forever. A snapshot holds only committed entries, which every current leader has, so the
// consistency check can be skipped. Setting the previous index to 0 makes Raft skip it.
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
	rest.LeaderCommitIndex = min(request.LeaderCommitIndex, lastIndexOf(request)) // older releases do not cap the commit index
	return &rest
}

// lastIndexOf returns the index up to which a follower's log matches the leader's after the request.
func lastIndexOf(request *raft.AppendEntriesRequest) uint64 {
	return request.PrevLogEntry + uint64(len(request.Entries))
}
