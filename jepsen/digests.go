package jepsen

import (
	"context"
	"slices"
	"sync"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/history"
)

const (
	statesEvery = 2 * time.Second
	settleTime  = 10 * time.Second // how long to wait for all nodes to reach the same log index
)

// watchStates samples the nodes' state digests until ctx ends. Under load, only some samples share a log index, but
// checking only at the end would miss a diverged node that was since replaced or sent a snapshot.
func (r *run) watchStates(ctx context.Context) {
	for ctxtime.Sleep(ctx, statesEvery) {
		r.sampleStates(ctx)
	}
}

// settleStates samples the state digests of an idle cluster until all nodes are at the same log index.
func (r *run) settleStates(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, settleTime)
	defer cancel()
	for ctxtime.Sleep(ctx, sampleEvery) {
		if r.sampleStates(ctx) {
			return
		}
	}
}

// sampleStates fetches the state digest of all nodes concurrently, and reports whether they were at the same log index.
func (r *run) sampleStates(ctx context.Context) bool {
	nodes := r.cluster.Nodes()
	indexes := make([]uint64, len(nodes))
	var asking sync.WaitGroup
	for i, node := range nodes {
		asking.Go(func() {
			if digest, err := node.Digest(ctx); err == nil && r.samples.addState(r.cluster.Name(node), history.Digest(digest)) {
				indexes[i] = digest.Index
			}
		})
	}
	asking.Wait()
	return indexes[0] > 0 && len(slices.Compact(indexes)) == 1
}

// addState stores a digest in a node's newest sample if that sample shows the node ready, and reports whether it did.
func (s *samples) addState(node string, state history.Digest) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, sample := range slices.Backward(s.list) {
		if sample.Node != node {
			continue
		}
		if sample.Ready {
			s.list[i].State = state
		}
		return sample.Ready
	}
	return false
}
