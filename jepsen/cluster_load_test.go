package jepsen_test

import (
	"context"
	"io"
	"maps"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

// clusterStorm is a storm (load with fault injection) against a three-node cluster.
type clusterStorm struct {
	*storm
	c *trio
}

func (c *trio) newStorm() *clusterStorm {
	c.t.Helper()
	s := &clusterStorm{storm: newStorm(c.t), c: c}
	s.options.Cluster = true
	c.recorder = s.recorder
	c.stepDowns.recorder.Store(s.recorder)
	return s
}

// clients returns clients that send requests round-robin to the ready nodes, never retry, and wait up to timeout.
func (s *clusterStorm) clients(timeout time.Duration) workload.Standard {
	s.t.Helper()
	clients := s.storm.clients("http://cluster", s.c.balanced())
	clients.Timeout = timeout
	return clients
}

// drive starts the same workload as TestKill against the cluster.
func (c *trio) drive(timeout time.Duration) *clusterStorm {
	c.t.Helper()
	s := c.newStorm()
	s.start(s.standard(s.clients(timeout)))
	return s
}

// judge stops the load, restarts every node to settle requests in progress, drains the queues, and checks the history
// against the delivery guarantees. Messages may be up to slack late.
func (s *clusterStorm) judge(slack time.Duration) checker.Coverage {
	s.t.Helper()
	s.stop()
	s.c.restartAll()
	s.options.Slack = slack
	coverage := s.storm.judge()
	s.c.expectSameState()
	return coverage
}

// legalRefusals are the error codes that a client may legitimately get for using a receipt handle too late.
var legalRefusals = []string{"InvalidParameterValueException", "MessageNotInflight"}

// timeout is the request timeout of clients that must not see any error.
const timeout = 15 * time.Second

// expectNoErrors fails the test on any error response other than legalRefusals. A running node should return none.
func expectNoErrors(t testing.TB, operations []history.Operation) {
	t.Helper()
	counts := map[string]int{}
	for _, o := range operations {
		if o.Status >= 400 && !slices.Contains(legalRefusals, o.Error) {
			counts[string(o.Kind)+" "+strconv.Itoa(o.Status)+" "+o.Error]++
		}
	}
	for text, count := range counts {
		t.Errorf("%d clients of living nodes were answered %s", count, text)
	}
}

// expectSameState waits until all nodes have a state digest for the same log index, and checks that they are equal.
func (c *trio) expectSameState() {
	c.t.Helper()
	sums := map[uint64]map[string]string{}
	for _, n := range c.Nodes() {
		s, err := n.Status(c.within(10 * time.Second))
		if err != nil {
			c.t.Error(err)
			continue
		}
		for _, d := range s.Groups[0].Digests {
			if sums[d.Index] == nil {
				sums[d.Index] = map[string]string{}
			}
			sums[d.Index][s.Node] = d.Sum
		}
	}
	for index, nodes := range sums {
		for _, sum := range nodes {
			for _, other := range nodes {
				if sum != other {
					c.t.Fatalf("the states differ at index %d: %v", index, nodes)
				}
			}
		}
	}
}

// outage calls do while one client per node sends messages continuously. It returns the time from the start of do until
// the first acknowledgment of a send that began after do returned. No client may see an error.
func (c *trio) outage(q workload.Queue, nodes []*fault.Node, do func()) time.Duration {
	c.t.Helper()
	recorder := history.NewRecorder(io.Discard) // a separate history, because these messages are never received
	var mu sync.Mutex
	var sent []history.Operation
	from := history.Never
	ctx, cancel := context.WithCancel(c.t.Context())
	defer cancel()
	var sending sync.WaitGroup
	for _, n := range nodes {
		client := c.client(n)
		client.Recorder = recorder
		sending.Go(func() {
			for ctx.Err() == nil {
				o := client.Send(context.WithoutCancel(ctx), q, "probe", history.QueueDefault)
				mu.Lock()
				o.Return = recorder.Now()
				sent = append(sent, o)
				if o.Outcome == history.OK && o.Call >= from {
					cancel()
				}
				mu.Unlock()
				time.Sleep(5 * time.Millisecond) // avoid saturating the machine
			}
		})
	}
	time.Sleep(100 * time.Millisecond) // send without faults at first
	start := recorder.Now()
	do()
	mu.Lock()
	from = recorder.Now()
	mu.Unlock()
	sending.Wait()
	expectNoErrors(c.t, sent)
	first := history.Never
	for _, o := range sent {
		if o.Outcome == history.OK && o.Call >= from {
			first = min(first, o.Return-start)
		}
	}
	return first
}

// sendMore sends ten messages through a node without recording them in the history, and adds them to bodies.
func (c *trio) sendMore(n *fault.Node, q workload.Queue, bodies map[string]bool) {
	c.t.Helper()
	client := c.unrecorded(n)
	client.Process = len(bodies) // Process is part of each body, so this makes the bodies unique
	maps.Copy(bodies, fill(c.t, client, q, 10))
}
