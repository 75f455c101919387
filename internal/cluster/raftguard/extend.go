package raftguard

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// minExtendedBytes is the size to which the first request is extended, and the first after a failure.
	minExtendedBytes = 64 << 10

	// The size doubles if the previous request of full size was sent within growWithin, and halves after shrinkAfter.
	// Two requests in flight then stay within Raft's timeout on a link of any speed.
	growWithin  = 400 * time.Millisecond
	shrinkAfter = time.Second

	// entryOverhead is about what an entry takes on the wire besides its data.
	entryOverhead = 100
)

// extension is the last request to a non-voter that was extended to its full size.
type extension struct {
	bytes int
	at    time.Duration // on the elapsed clock
}

// extendedBytes returns the size to which a request to a non-voter is extended now.
func (g *Guard) extendedBytes(to raft.ServerID) int {
	stored, _ := g.extensions.Load(to)
	last, _ := stored.(extension)
	switch since := g.Elapsed() - last.at; {
	case since < growWithin:
		last.bytes *= 2
	case since > shrinkAfter:
		last.bytes /= 2
	}
	return min(max(last.bytes, minExtendedBytes), maxAppendBytes)
}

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
	limit, size := g.extendedBytes(to), 0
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
	g.extensions.Store(to, extension{limit, g.Elapsed()})
}
