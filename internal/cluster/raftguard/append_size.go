package raftguard

import "github.com/hashicorp/raft"

// maxAppendBytes is about how many bytes of entries one request to a follower has. Raft
// counts entries only (MaxAppendEntries, of up to a MiB each) and gives every request
// raftIOTimeout: over a link that does not carry the largest in that time, a follower
// that is behind would be sent the same entries for ever.
const maxAppendBytes = 4 << 20

// shorten leaves the first entries of a request, one at least, and takes away what makes
// it larger than maxAppendBytes. Raft goes on behind the last entry that the request
// still has.
func shorten(args *raft.AppendEntriesRequest) {
	size := 0
	for i, e := range args.Entries {
		if size += len(e.Data); size > maxAppendBytes && i > 0 {
			args.Entries = args.Entries[:i]
			return
		}
	}
}
