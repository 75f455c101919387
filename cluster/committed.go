package cluster

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// notesSyncEvery is how often the commit indexes that other members report are fsynced. They are also written without
// fsync at every ping interval, which is enough to survive kill -9.
const notesSyncEvery = time.Second

// keepNotes persists the commit indexes that other members report, until ctx is done.
func (g *group) keepNotes(ctx context.Context) {
	writes, syncs := time.NewTicker(pingEvery), time.NewTicker(notesSyncEvery)
	defer writes.Stop()
	defer syncs.Stop()
	for {
		var err error
		select {
		case <-ctx.Done():
			return
		case <-writes.C:
			err = g.stores.Committed.Flush(false)
		case <-syncs.C:
			err = g.stores.Committed.Flush(true)
		}
		if err != nil {
			g.failed(err)
			return
		}
	}
}

// history returns the log history that this node knows to be committed. After a restart that is ahead of the state
// machine, which replays the log only once a leader sends a commit index.
func (g *group) history() raftfsm.History {
	mark, applied := g.stores.Committed.Mark(), g.machine.History()
	if applied.Last < mark.Index {
		return mark.History()
	}
	return applied
}

// tailContradicts reports whether this node has entries outside its own history (written at state version 1, or not
// known to be committed) that conflict with other although index and term match. Raft would treat such entries as
// identical.
func (g *group) tailContradicts(other raftfsm.History) bool {
	known, applied := g.history().Last, g.machine.AppliedIndex()
	version1 := g.machine.Settings().Version < raftfsm.RollingVersion // versions only rise, so this also held at index applied
	return slices.ContainsFunc(other.Starts, func(start raftfsm.TermStart) bool {
		if version1 && start.Index <= applied {
			return true
		}
		var own raft.Log
		if start.Index <= known || g.stores.Log.GetLog(start.Index, &own) != nil || own.Term != start.Term {
			return false
		}
		at, _, err := raftfsm.DecodeEntry(own.Data)
		return at != start.At && !errors.Is(err, raftfsm.ErrFormat)
	})
}

// vet checks a leader's request before Raft sees it, and exits the process rather than let Raft overwrite a committed
// entry. It returns an error if the request must not reach Raft.
func (g *group) vet(rpc *raft.RPC) error {
	if g.stores.Identity().SupersededBy != "" { // a connection that was in its handshake can outlive noticeSuperseded
		return ErrSuperseded
	}
	known := g.history()
	// Only leaders of the current or a later term must have every committed entry. Raft rejects older leaders itself.
	term := g.raft.Load().CurrentTerm()
	switch r := rpc.Command.(type) {
	case *raft.AppendEntriesRequest:
		replaces := func(e *raft.Log) bool { return g.replaces(known.Mark(), e.Index, e.Term) }
		if r.Term >= term && (g.replaces(known.Mark(), r.PrevLogEntry, r.PrevLogTerm) || slices.ContainsFunc(r.Entries, replaces)) {
			g.abandoned(nameOf(raft.ServerID(r.ID)))
			return wal.ErrCommitted
		}
	case *raft.InstallSnapshotRequest:
		if r.Term >= term && (g.replaces(known.Mark(), r.LastLogIndex, r.LastLogTerm) || known.Contradicts(g.peekHistory(rpc))) {
			g.abandoned(nameOf(raft.ServerID(r.ID)))
			return wal.ErrCommitted
		}
	}
	return nil
}

// replaces reports whether a log containing an entry with this index and term conflicts with this node's committed
// entries, up to mark or the snapshot that the node started from.
func (g *group) replaces(mark raftfsm.Mark, index, term uint64) bool {
	floor, floorTerm := mark.Index, mark.Start.Term
	if s := g.openedWith; s.Index > floor { // a snapshot of state version 1 records no history
		floor, floorTerm = s.Index, s.Term
	}
	switch {
	case index == 0:
		return false
	case index > floor:
		return term < floorTerm
	case index == floor || term > floorTerm:
		return term != floorTerm
	}
	var own raft.Log
	return g.stores.Log.GetLog(index, &own) == nil && own.Term != term
}

// peekHistory reads the history from an incoming snapshot without consuming the stream. If that fails it returns an
// empty history, and the installation reports the error.
func (g *group) peekHistory(rpc *raft.RPC) raftfsm.History {
	var head bytes.Buffer
	stream := rpc.Reader
	rpc.Reader = io.MultiReader(&head, stream)
	state, err := wal.StateOf(io.TeeReader(stream, &head))
	if err != nil {
		return raftfsm.History{}
	}
	history, err := g.machine.Services().SnapshotHistory(state)
	if err != nil {
		return raftfsm.History{}
	}
	return history
}

// abandoned exits the process because member by has continued with a log that lacks committed entries.
func (g *group) abandoned(by string) {
	var reports []string
	for _, n := range g.stores.Committed.Notes() {
		reports = append(reports, fmt.Sprintf("%s entry %d", nameOf(raft.ServerID(n.RaftID)), n.Committed))
	}
	slices.Sort(reports)
	g.fatal(ExitCommitted, fmt.Errorf("%w: the log of this node ends at entry %d, and %s has continued with a different log. "+
		"This happens after a member was started on a stale copy of its data directory (last commit indexes that the other members reported: %s). "+
		"The log and snapshots of this node are unchanged and may hold the only copy of acknowledged messages, so keep this data directory. "+
		"To return the node to the cluster, %s",
		wal.ErrCommitted, g.raft.Load().LastIndex(), by, cmp.Or(strings.Join(reports, ", "), "nothing"), replaceAdvice(g.members.self)))
}
