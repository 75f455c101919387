package raftguard

import (
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// maxRepeatsLeftOut is how many consecutive repeats of the commit index are suppressed, about one second's worth. The
// next repeat is sent, to check that the connection still works.
const maxRepeatsLeftOut = 12

// quietTransport suppresses redundant AppendEntries requests. In addition to heartbeats, an idle leader repeats the
// commit index every 50 to 100 ms on a separate connection. A repeat is suppressed only if the follower has
// acknowledged a heartbeat since the previous request: when heartbeats are delayed, for example by packet loss, the
// repeats keep the follower from starting an election.
//
// It must see requests exactly as they are sent, so wrappers that modify requests must be outside it.
type quietTransport struct {
	Transport
	responded sync.Map // raft.ServerID → *atomic.Bool: a heartbeat succeeded since the pipeline's last request
}

func (t *quietTransport) respondedFlag(id raft.ServerID) *atomic.Bool {
	flag, _ := t.responded.LoadOrStore(id, new(atomic.Bool))
	return flag.(*atomic.Bool)
}

// AppendEntries implements raft.Transport. While a pipeline is open, only heartbeats use this method.
func (t *quietTransport) AppendEntries(
	id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
) error {
	err := t.Transport.AppendEntries(id, target, args, resp)
	// Raft ignores a newer term in a rejected heartbeat, so repeats must resume after a rejection to reveal the term.
	t.respondedFlag(id).Store(err == nil && resp.Success)
	return err
}

// AppendEntriesPipeline implements raft.Transport.
func (t *quietTransport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	p, err := t.Transport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	return &quietPipeline{AppendPipeline: p, responded: t.respondedFlag(id)}, nil
}

// quietPipeline is the pipeline to one follower in one term. One goroutine sends on it.
type quietPipeline struct {
	raft.AppendPipeline
	responded *atomic.Bool
	last      raft.AppendFuture // future of the last request sent; nil if that request had entries
	leftOut   int               // repeats suppressed since the last request sent
}

// AppendEntries implements raft.AppendPipeline. For a suppressed repeat, it returns the original request's future. It
// never fabricates a response, so Raft's leader lease counts only real ones.
func (p *quietPipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if p.responded.Swap(false) && p.isRepeat(args) && p.leftOut < maxRepeatsLeftOut {
		p.leftOut++
		return p.last, nil
	}
	p.last, p.leftOut = nil, 0
	future, err := p.AppendPipeline.AppendEntries(args, resp)
	if err == nil && len(args.Entries) == 0 {
		p.last = future
	}
	return future, err
}

func (p *quietPipeline) isRepeat(args *raft.AppendEntriesRequest) bool {
	return p.last != nil && len(args.Entries) == 0 && args.LeaderCommitIndex == p.last.Request().LeaderCommitIndex
}
