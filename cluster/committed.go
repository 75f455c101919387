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

// notesSyncEvery is how often what members have reported is synced. It is written, which is
// enough against kill -9, as often as they are asked.
const notesSyncEvery = time.Second

// keepNotes writes down what the other members report as committed, until ctx is done.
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

// history is what this node knows as committed. After a start that is more than its machine
// has, which applies the log only when a leader says so.
func (g *group) history() raftfsm.History {
	mark, applied := g.stores.Committed.Mark(), g.machine.History()
	if applied.Last < mark.Index {
		return mark.History()
	}
	return applied
}

// tailContradicts reports whether what this node has beyond its own history, as of state version 1
// or not known as committed, would pass for a part of the other history and is none. Raft takes
// entries of one index and term for the same.
func (g *group) tailContradicts(other raftfsm.History) bool {
	known, applied := g.history().Last, g.machine.AppliedIndex()
	version1 := g.machine.Settings().Version < raftfsm.RollingVersion // and so it was at applied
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

// vet looks at what a leader sends before raft does, and ends the node rather than let raft
// replace an entry that was committed. It returns wal.ErrCommitted if raft must not have the request.
func (g *group) vet(rpc *raft.RPC) error {
	known := g.history()
	// Only leaders from the present term on must have all that is committed; raft refuses others.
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

// replaces reports whether a log that has an entry of this index and term lacks what this node
// has up to the mark, or up to the snapshot with which it was opened.
func (g *group) replaces(mark raftfsm.Mark, index, term uint64) bool {
	floor, floorTerm := mark.Index, mark.Start.Term
	if s := g.openedWith; s.Index > floor { // of state version 1, which has no history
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

// peekHistory reads the history of a snapshot that is coming in, and leaves the stream whole.
// It is empty if it cannot be read: the installation will say why.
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

// abandoned ends a node whose cluster has gone on without entries that were committed.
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
