package raftguard

import (
	"errors"

	"github.com/hashicorp/raft"
)

// MaxRPCsInFlight is the maximum number of in-flight requests per pipeline. abortingPipeline depends on this value.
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

// abortingPipeline fails all requests after the follower has rejected one. Raft v1.8.0 stops reading responses at the
// first rejection, but may keep sending. The second such send would block forever, and so would replication to that
// follower and Raft's shutdown. Only one goroutine sends on the pipeline.
type abortingPipeline struct {
	raft.AppendPipeline
	// The futures of the last two requests. A send returns only after Raft has consumed the previous request's
	// response, so responded is always complete.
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
