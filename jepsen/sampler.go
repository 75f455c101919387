package jepsen

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/nemesis"
)

const (
	sampleEvery   = 250 * time.Millisecond
	sampleTimeout = 2 * time.Second
)

// samples collects the status reports of the nodes. It is safe for concurrent use.
type samples struct {
	mu   sync.Mutex
	list []history.Sample
}

func (s *samples) add(sample history.Sample) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = append(s.list, sample)
}

func (s *samples) all() []history.Sample {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.list)
}

// sampleNodes polls the status of each node until ctx is done, and then takes one final sample.
func (r *run) sampleNodes(ctx context.Context) {
	var nodes sync.WaitGroup
	nodes.Go(func() { r.watchStates(ctx) })
	for _, node := range r.cluster.Nodes() {
		nodes.Go(func() {
			var digests []fault.Digest
			for more := true; more; {
				more = ctxtime.Sleep(ctx, sampleEvery)
				digests = r.sample(context.WithoutCancel(ctx), node, digests)
			}
		})
	}
	nodes.Wait()
}

// sample records a node's status, omitting the state digests in known. It returns the node's current digests.
func (r *run) sample(ctx context.Context, node *fault.Node, known []fault.Digest) []fault.Digest {
	ctx, cancel := context.WithTimeout(ctx, sampleTimeout)
	defer cancel()
	s := history.Sample{Node: r.cluster.Name(node), Call: r.recorder.Now()}
	status, err := node.Status(ctx)
	s.Return = r.recorder.Now()
	s.Ready, s.Role, s.Term, s.ClusterTime = status.Ready, status.Role, status.Term, status.Time.Cluster
	if err != nil {
		s.Error = err.Error()
	} else if len(status.Groups) > 0 {
		group := status.Groups[0]
		s.Applied, s.Snapshot = group.Applied, group.Snapshot
		for _, digest := range group.Digests {
			if !slices.Contains(known, digest) {
				s.Digests = append(s.Digests, history.Digest(digest))
			}
		}
		known = group.Digests
	}
	r.samples.add(s)
	return known
}

// recordExit records a process exit that no injected fault explains.
func (r *run) recordExit(e nemesis.Exit) {
	now, output := r.recorder.Now(), strings.TrimSpace(e.Output)
	r.samples.add(history.Sample{
		Node: e.Node, Call: now, Return: now, Error: "the process has exited",
		Exit: e.Code, LastWords: output[strings.LastIndexByte(output, '\n')+1:],
	})
	r.tell("%s exited unexpectedly with code %d", e.Node, e.Code)
}
