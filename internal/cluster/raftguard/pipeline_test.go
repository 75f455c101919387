package raftguard

import (
	"errors"
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// The test behaves as raft does: it stops reading responses at the first rejection, but keeps sending requests.
func TestPipelineDoesNotBlockAfterARejection(t *testing.T) {
	var ends [2]*raft.NetworkTransport
	for i := range ends {
		var err error
		if ends[i], err = raft.NewTCPTransport("127.0.0.1:0", nil, 3, time.Minute, io.Discard); err != nil {
			t.Fatal(err)
		}
		defer ends[i].Close()
	}
	const rejected = 5
	go func() {
		for {
			select {
			case rpc := <-ends[1].Consumer():
				rpc.Respond(&raft.AppendEntriesResponse{Success: rpc.Command.(*raft.AppendEntriesRequest).PrevLogEntry < rejected}, nil)
			case <-t.Context().Done():
				return
			}
		}
	}()
	p, err := abortingTransport{ends[0]}.AppendEntriesPipeline("follower", ends[1].LocalAddr())
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	go func() {
		for (<-p.Consumer()).Response().Success {
		}
	}()
	defer time.AfterFunc(20*time.Second, func() { p.Close() }).Stop() // breaks a deadlock, so that the test fails instead of hanging

	var index uint64
	for err == nil {
		index++
		_, err = p.AppendEntries(&raft.AppendEntriesRequest{PrevLogEntry: index}, &raft.AppendEntriesResponse{})
	}
	if !errors.Is(err, errPipelineAborted) || index != rejected+MaxRPCsInFlight {
		t.Errorf("got %v for request %d, want %v for request %d", err, index, errPipelineAborted, rejected+MaxRPCsInFlight)
	}
}
