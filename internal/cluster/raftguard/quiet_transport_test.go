package raftguard

import (
	"io"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

// scriptedFollower responds to heartbeats with a preset result, and counts the requests sent to its pipeline.
type scriptedFollower struct {
	Transport
	success  bool
	err      error
	pipeline countingPipeline
}

func (f *scriptedFollower) AppendEntries(_ raft.ServerID, _ raft.ServerAddress, _ *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	resp.Success = f.success
	return f.err
}

func (f *scriptedFollower) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return &f.pipeline, nil
}

type countingPipeline struct {
	raft.AppendPipeline
	sent int
}

func (p *countingPipeline) AppendEntries(args *raft.AppendEntriesRequest, _ *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	p.sent++
	return countedAppend{args: args}, nil
}

type countedAppend struct {
	raft.AppendFuture
	args *raft.AppendEntriesRequest
}

func (a countedAppend) Request() *raft.AppendEntriesRequest { return a.args }

func TestOnlyRepeatsAreLeftOut(t *testing.T) {
	// In a script, "answered", "refused" and "failed" are heartbeat results, and "another" is a heartbeat response from
	// a different node. "empty" and "entry" are append requests, in brackets if the transport must suppress them.
	// "commit" raises the commit index.
	quietSecond := strings.Repeat("answered [empty] ", maxRepeatsLeftOut)
	for name, script := range map[string]string{
		"idle":                 "answered empty " + quietSecond + "answered empty answered [empty]",
		"new entry":            "empty answered entry answered entry answered empty",
		"new commit index":     "empty commit answered empty answered [empty]",
		"heartbeats hang":      "empty answered [empty] empty empty",
		"heartbeat fails":      "empty answered failed empty",
		"heartbeat is refused": "empty answered refused empty",
		"another one answers":  "empty another empty",
	} {
		t.Run(name, func(t *testing.T) {
			follower := &scriptedFollower{}
			transport := &quietTransport{Transport: follower}
			p, err := transport.AppendEntriesPipeline("n2", "")
			if err != nil {
				t.Fatal(err)
			}
			heartbeat := func(to raft.ServerID, success bool, err error) {
				follower.success, follower.err = success, err
				transport.AppendEntries(to, "", &raft.AppendEntriesRequest{}, &raft.AppendEntriesResponse{})
			}
			var commit uint64
			for i, step := range strings.Fields(script) {
				switch step {
				case "answered", "refused":
					heartbeat("n2", step == "answered", nil)
				case "failed":
					heartbeat("n2", true, io.EOF) // success is still true, because raft reuses the previous response
				case "another":
					heartbeat("n3", true, nil)
				case "commit":
					commit++
				default:
					request, before := &raft.AppendEntriesRequest{LeaderCommitIndex: commit}, follower.pipeline.sent
					if step == "entry" {
						request.Entries = []*raft.Log{{}}
					}
					future, err := p.AppendEntries(request, &raft.AppendEntriesResponse{})
					if sent := follower.pipeline.sent > before; future == nil || err != nil || sent == (step == "[empty]") {
						t.Fatalf("step %d, %s: sent %v, future %v, error %v", i, step, sent, future, err)
					}
				}
			}
		})
	}
}
