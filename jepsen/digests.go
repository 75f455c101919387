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
	settleTime  = 10 * time.Second // for the nodes to come to rest at one entry
)

// watchStates samples the nodes' states until ctx ends. Under load only some are at the same
// entry; but a node that has diverged may be replaced, or get a snapshot, before the end.
func (r *run) watchStates(ctx context.Context) {
	for ctxtime.Sleep(ctx, statesEvery) {
		r.sampleStates(ctx)
	}
}

// settleStates samples the states of an idle cluster until all can be compared.
func (r *run) settleStates(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, settleTime)
	defer cancel()
	for ctxtime.Sleep(ctx, sampleEvery) {
		if r.sampleStates(ctx) {
			return
		}
	}
}

// sampleStates asks all nodes at once for the digest of their whole state, and reports whether
// they were at the same entry.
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

// addState puts a digest into the newest sample of a node, if it was ready then.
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
