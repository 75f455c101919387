package raftguard

import (
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// maxRepeatsLeftOut is how many repeats in a row are not sent, which is about a second of
// them. The next one finds out whether the connection still works.
const maxRepeatsLeftOut = 12

// quietTransport leaves out requests that tell a follower nothing. Beside its heartbeats, an
// idle raft repeats the commit index every 50 to 100 ms, on another connection. A repeat is
// left out if the follower has answered a heartbeat since the request before: when heartbeats
// are held up, as by lost packets, repeats keep the follower from calling an election.
//
// It must see requests as they go on the wire, so wrappers that change them go around it.
type quietTransport struct {
	Transport
	responded sync.Map // raft.ServerID to *atomic.Bool: since the pipeline last looked
}

func (t *quietTransport) respondedFlag(id raft.ServerID) *atomic.Bool {
	flag, _ := t.responded.LoadOrStore(id, new(atomic.Bool))
	return flag.(*atomic.Bool)
}

// AppendEntries implements raft.Transport. Beside a pipeline it carries only heartbeats.
func (t *quietTransport) AppendEntries(
	id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
) error {
	err := t.Transport.AppendEntries(id, target, args, resp)
	// Raft ignores the newer term in the refusal of a heartbeat, and learns of it by a repeat.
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
	last      raft.AppendFuture // of the last request sent; nil if that had entries
	leftOut   int               // since then
}

// AppendEntries implements raft.AppendPipeline. The future of a repeat that is left out is
// that of the original. No answer is made up, so raft's lease counts real ones only.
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
