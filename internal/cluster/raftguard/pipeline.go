package raftguard

import (
	"errors"

	"github.com/hashicorp/raft"
)

// MaxRPCsInFlight is how many requests a pipeline has in flight. abortingPipeline relies on the number.
const MaxRPCsInFlight = 2

var errPipelineAborted = errors.New("the follower rejected an earlier request")

// abortingTransport is a raft.NetworkTransport whose pipelines cannot deadlock.
type abortingTransport struct{ *raft.NetworkTransport }

// AppendEntriesPipeline implements raft.Transport.
func (t abortingTransport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	p, err := t.NetworkTransport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	return &abortingPipeline{AppendPipeline: p}, nil
}

// abortingPipeline refuses requests once one was rejected. Raft v1.8.0 stops reading responses at
// the first rejection, but may send more requests. The second of them would block for ever, and with
// it replication to that follower, and raft's shutdown. One goroutine sends on it.
type abortingPipeline struct {
	raft.AppendPipeline
	// The last two requests. A send returns only after raft has taken the response to the request
	// before, so that of answered is complete.
	responded, inFlight raft.AppendFuture
}

// AppendEntries implements raft.AppendPipeline.
func (p *abortingPipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if f := p.responded; f != nil && (!f.Response().Success || f.Response().Term > f.Request().Term) {
		return nil, errPipelineAborted
	}
	future, err := p.AppendPipeline.AppendEntries(args, resp)
	if err == nil {
		p.responded, p.inFlight = p.inFlight, future
	}
	return future, err
}
