package raftguard

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"
)

// SnapshotStall is how long a snapshot transfer may go without data. Raft reads a snapshot without a deadline, in the
// goroutine that also votes and appends, so a paused sender would otherwise block this node indefinitely.
const SnapshotStall = 5 * time.Second

var (
	errConflictingLog = errors.New("the log conflicts with the snapshot and is being truncated")
	errSnapshotting   = errors.New("the follower is taking its own snapshot")
)

// install handles an InstallSnapshot request. Raft v1.8.0 installs any snapshot: one that is older than the state,
// which rolls the state back, and one that conflicts with a longer local log, after which Raft rejects every entry
// (hashicorp/raft issue 697).
//
// For a snapshot with index S and term T:
//
//   - If S is already applied, or the log has S with term T, the node already has the snapshot's contents. The request
//     is acknowledged without installing it.
//   - If the log has S with another term, the log is truncated from S and Raft is restarted. The leader then resends
//     the snapshot, and Raft installs it.
//   - Otherwise the request is passed to Raft.
func (g *Guard) install(rpc raft.RPC, request *raft.InstallSnapshotRequest) {
	term, ok := g.fence(request)
	if !ok {
		return
	}
	leader := raft.ServerAddress(request.Addr)
	rpc.Reader = newStallReader(rpc.Reader, func() { g.BreakLinks(leader) })
	if term > request.Term {
		go discardSnapshot(rpc, term, false)
		return
	}
	if !g.vetted(&rpc) {
		return
	}
	refuse := func(err error) {
		rpc.Respond(&raft.InstallSnapshotResponse{Term: term}, err)
		g.BreakLinks(leader) // otherwise the leader would keep sending the snapshot
	}
	switch verdict, err := g.judge(request.LastLogIndex, request.LastLogTerm); {
	case err != nil:
		refuse(err)
	case verdict == snapshotKnown:
		go discardSnapshot(rpc, term, true)
	case verdict == snapshotConflicts:
		g.Logger.Warn("log conflicts with the leader's snapshot", "index", request.LastLogIndex, "term", request.LastLogTerm)
		refuse(errConflictingLog)
		go g.restartWithoutConflict(request.LastLogIndex, request.LastLogTerm)
	default:
		if err := g.passSnapshot(rpc); err != nil {
			refuse(err)
		}
	}
}

// fence passes Raft a heartbeat on behalf of the snapshot's sender, and returns Raft's resulting term, or false if the
// guard was closed. Raft has then finished all earlier requests and stepped down, so the log cannot change before Raft
// gets the snapshot. The exception is a later term, in which Raft ignores the snapshot.
func (g *Guard) fence(request *raft.InstallSnapshotRequest) (term uint64, ok bool) {
	heartbeat := &raft.AppendEntriesRequest{RPCHeader: request.RPCHeader, Term: request.Term}
	response, ok := g.call(raft.RPC{Command: heartbeat})
	if r, isResponse := response.Response.(*raft.AppendEntriesResponse); isResponse {
		term = r.Term
	}
	return term, ok
}

// call passes a request to Raft and waits for the response. It returns false if the guard was closed.
func (g *Guard) call(rpc raft.RPC) (raft.RPCResponse, bool) {
	responses := make(chan raft.RPCResponse, 1)
	rpc.RespChan = responses
	if !g.pass(rpc) {
		return raft.RPCResponse{}, false
	}
	select {
	case response := <-responses:
		return response, true
	case <-g.stop:
		return raft.RPCResponse{}, false
	}
}

// passSnapshot lets Raft install a snapshot, unless Raft is taking its own. If both ran at once, Raft would record
// whichever finished last as the newest.
func (g *Guard) passSnapshot(rpc raft.RPC) error {
	select {
	case g.Snapshotting <- struct{}{}:
		defer func() { <-g.Snapshotting }()
	default:
		return errSnapshotting
	}
	if response, ok := g.call(rpc); ok {
		g.Installed(response.Error)
		rpc.RespChan <- response
	}
	return nil
}

type snapshotVerdict int

const (
	snapshotNew snapshotVerdict = iota
	snapshotKnown
	snapshotConflicts
)

// judge classifies an incoming snapshot as new, already known, or in conflict with the local log.
func (g *Guard) judge(index, term uint64) (snapshotVerdict, error) {
	newest, _ := NewestSnapshot(g.Snapshots) // ignore a damaged snapshot: the leader's may be the only replacement
	if index <= max(g.Applied(), newest.Index) {
		return snapshotKnown, nil
	}
	switch own, found, err := termOf(g.Log, index); {
	case err != nil || !found:
		return snapshotNew, err
	case own == term:
		return snapshotKnown, nil
	}
	return snapshotConflicts, nil
}

// NewestSnapshot returns the metadata of the newest snapshot, or the zero value if there is none.
func NewestSnapshot(snapshots raft.SnapshotStore) (raft.SnapshotMeta, error) {
	list, err := snapshots.List()
	if err != nil {
		return raft.SnapshotMeta{}, fmt.Errorf("list snapshots: %w", err)
	}
	if len(list) == 0 {
		return raft.SnapshotMeta{}, nil
	}
	return *list[0], nil
}

// termOf returns the term of an entry, if the log has it.
func termOf(log raft.LogStore, index uint64) (term uint64, found bool, err error) {
	var e raft.Log
	switch err := log.GetLog(index, &e); {
	case errors.Is(err, raft.ErrLogNotFound):
		return 0, false, nil
	case err != nil:
		return 0, false, fmt.Errorf("read entry %d: %w", index, err)
	}
	return e.Term, true, nil
}

// discardSnapshot drains the snapshot and then responds. The leader reads the response only after sending all data.
func discardSnapshot(rpc raft.RPC, term uint64, success bool) {
	_, err := io.Copy(io.Discard, rpc.Reader)
	rpc.Respond(&raft.InstallSnapshotResponse{Term: term, Success: success && err == nil}, err)
}

// restartWithoutConflict restarts Raft without the log entries that conflict with a snapshot. It repeats the comparison
// while Raft is stopped, which makes a delayed call safe: an entry that differs from a committed entry is not
// committed, and neither is any entry after it.
func (g *Guard) restartWithoutConflict(index, term uint64) {
	g.Reopen(func() error {
		own, found, err := termOf(g.Log, index)
		if !found || own == term {
			return err
		}
		return cutLog(g.Log, index)
	})
}

// cutLog deletes the log entries at index from and later.
func cutLog(log raft.LogStore, from uint64) error {
	last, err := log.LastIndex()
	if err == nil && last >= from {
		err = log.DeleteRange(from, last)
	}
	if err != nil {
		return fmt.Errorf("truncate log: %w", err)
	}
	return nil
}

// RepairLog deletes a log that conflicts with the newest snapshot, as left by a crash between installing the snapshot
// and dropping the old log. It must run before Raft is started.
func RepairLog(log raft.LogStore, snapshots raft.SnapshotStore) error {
	newest, err := NewestSnapshot(snapshots)
	if err != nil || newest.Index == 0 {
		return err
	}
	if own, found, err := termOf(log, newest.Index); !found || own == newest.Term {
		return err
	}
	first, err := log.FirstIndex()
	if err != nil {
		return fmt.Errorf("read first index: %w", err)
	}
	return cutLog(log, first)
}

// stallReader calls a callback when a Read blocks for SnapshotStall. The callback should make the Read fail.
type stallReader struct {
	io.Reader
	timer *time.Timer
}

func newStallReader(r io.Reader, stalled func()) *stallReader {
	timer := time.AfterFunc(SnapshotStall, stalled)
	timer.Stop()
	return &stallReader{r, timer}
}

func (r *stallReader) Read(p []byte) (int, error) {
	r.timer.Reset(SnapshotStall)
	defer r.timer.Stop()
	return r.Reader.Read(p)
}
