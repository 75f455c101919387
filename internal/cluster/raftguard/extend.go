package raftguard

import (
	"slices"

	"github.com/hashicorp/raft"
)

const (
	// minExtendedBytes is the size to which the first request is extended, and the first after a failure. The size then
	// doubles up to maxAppendBytes, so that a link too slow for the largest request still makes progress.
	minExtendedBytes = 64 << 10

	// entryOverhead is about what an entry takes on the wire besides its data.
	entryOverhead = 100
)

// extend appends further committed entries to a request for a non-voter. Raft sends at most two requests of
// MaxAppendEntries per round trip, which a distant member needs to exceed. It resumes after a request's last entry,
// whoever added that.
//
// The caller has checked the term, after Raft read the commit index. Entries up to that index therefore belong to the
// request's term or an earlier one, and no later leader can replace them while they are read.
func (g *Guard) extend(to raft.ServerID, args *raft.AppendEntriesRequest) {
	committed := g.Durable(args.LeaderCommitIndex)
	isRecipient := func(s raft.Server) bool { return s.ID == to && s.Suffrage == raft.Nonvoter }
	if len(args.Entries) == 0 || lastIndexOf(args) >= committed || !slices.ContainsFunc(g.Servers(), isRecipient) {
		return
	}
	stored, _ := g.extendedBytes.LoadOrStore(to, minExtendedBytes)
	limit, size := stored.(int), 0
	for _, e := range args.Entries {
		size += len(e.Data) + entryOverhead
	}
	for size < limit {
		next, e := lastIndexOf(args)+1, new(raft.Log)
		if next > committed || g.Log.GetLog(next, e) != nil { // Raft handles the error when it reads the entry itself
			return
		}
		args.Entries = append(args.Entries, e)
		size += len(e.Data) + entryOverhead
	}
	g.extendedBytes.Store(to, min(2*limit, maxAppendBytes))
}
