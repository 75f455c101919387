package raftguard

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"
)

// SnapshotStall is how long the sender of a snapshot may send nothing. Raft reads
// a snapshot in the goroutine that also votes and appends, without a deadline: a
// sender that is paused would take this node out of the cluster.
const SnapshotStall = 5 * time.Second

var (
	errConflictingLog = errors.New("the log conflicts with the snapshot and is being truncated")
	errSnapshotting   = errors.New("the follower is taking its own snapshot")
)

// install decides about a snapshot. Raft v1.8.0 installs whatever comes: a snapshot older than the
// state, which would go back, and one over a log that goes on behind it in another way, after which
// raft refuses every entry (hashicorp/raft issue 697).
//
// For a snapshot of index S and term T:
//
//   - S is applied here, or the log has S with the term T: it is answered as if
//     installed, for what it holds is here already.
//   - The log reaches S, with another term: the log from S on is dropped and raft
//     opened anew. The leader sends the snapshot again, and raft takes it.
//   - Else it goes to raft.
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
		g.BreakLinks(leader) // it would go on sending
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

// fence gives raft a heartbeat of the snapshot's sender, and returns raft's term after it; false if
// the guard was closed. Raft has then finished all earlier requests and stepped down. So the log
// stays as it is until raft gets the snapshot, unless a later term begins, in which raft ignores it.
func (g *Guard) fence(request *raft.InstallSnapshotRequest) (term uint64, ok bool) {
	heartbeat := &raft.AppendEntriesRequest{RPCHeader: request.RPCHeader, Term: request.Term}
	response, ok := g.call(raft.RPC{Command: heartbeat})
	if r, isResponse := response.Response.(*raft.AppendEntriesResponse); isResponse {
		term = r.Term
	}
	return term, ok
}

// call passes a request to raft and waits for the response; false if the guard was closed.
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

// passSnapshot has raft install a snapshot, but not while it takes one: raft would record whichever
// finishes last as its newest.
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

// judge compares a snapshot with what is here.
func (g *Guard) judge(index, term uint64) (snapshotVerdict, error) {
	newest, _ := NewestSnapshot(g.Snapshots) // a damaged one counts as none: the leader's may be the only way to replace it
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

// NewestSnapshot describes the newest one; the zero value if there is none.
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

// discardSnapshot reads a snapshot to its end, since the leader looks at the response only then.
func discardSnapshot(rpc raft.RPC, term uint64, success bool) {
	_, err := io.Copy(io.Discard, rpc.Reader)
	rpc.Respond(&raft.InstallSnapshotResponse{Term: term, Success: success && err == nil}, err)
}

// restartWithoutConflict restarts raft without the entries that conflict with a snapshot. It
// compares again while raft is stopped: an entry that differs from a committed one is not committed,
// nor is any after it, however late this runs.
func (g *Guard) restartWithoutConflict(index, term uint64) {
	g.Reopen(func() error {
		own, found, err := termOf(g.Log, index)
		if !found || own == term {
			return err
		}
		return cutLog(g.Log, index)
	})
}

// cutLog drops the entries from an index on.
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

// RepairLog finishes what a crash cut off: a snapshot was installed, and the log
// that conflicts with it not yet dropped. It must run before raft is opened.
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

// stallReader calls stalled when a Read takes too long, which should make it fail.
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
