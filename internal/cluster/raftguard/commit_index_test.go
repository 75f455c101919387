package raftguard

import (
	"testing"

	"github.com/hashicorp/raft"
)

// commitRecorder is a transport that records the commit index of the last request sent through it.
type commitRecorder struct {
	Transport
	commit uint64
}

func (r *commitRecorder) AppendEntries(_ raft.ServerID, _ raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	r.commit, resp.NoRetryBackoff = args.LeaderCommitIndex, true
	return nil
}

func TestCommitIndexOfARequest(t *testing.T) {
	small, large := &raft.Log{}, &raft.Log{Data: make([]byte, maxAppendBytes)}
	for name, c := range map[string]struct {
		request raft.AppendEntriesRequest
		want    uint64
	}{
		"heartbeat":          {raft.AppendEntriesRequest{}, 0},
		"durable":            {raft.AppendEntriesRequest{PrevLogEntry: 10, LeaderCommitIndex: 8}, 8},
		"in the tail":        {raft.AppendEntriesRequest{PrevLogEntry: 10, LeaderCommitIndex: 10}, 9},
		"behind the request": {raft.AppendEntriesRequest{PrevLogEntry: 3, Entries: []*raft.Log{small, small}, LeaderCommitIndex: 8}, 5},
		"behind what fits":   {raft.AppendEntriesRequest{PrevLogEntry: 3, Entries: []*raft.Log{large, large}, LeaderCommitIndex: 8}, 4},
	} {
		sent := &commitRecorder{}
		g := &Guard{Transport: sent, Config: Config{
			Durable: func(index uint64) uint64 { return min(index, 9) }, Term: func() uint64 { return 0 },
			Servers: func() []raft.Server { return nil },
		}}
		if err := g.AppendEntries("", "", &c.request, &raft.AppendEntriesResponse{}); err != nil || sent.commit != c.want {
			t.Errorf("%s: got %d, %v, want %d", name, sent.commit, err, c.want)
		}
	}
}
