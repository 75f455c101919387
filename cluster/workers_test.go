package cluster

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/courier"
	"holdfast.internal/internal/ctxtime"
	"holdfast.internal/internal/worker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// echoWorker long-polls queue and records what it gets. It is slow to stop.
type echoWorker struct {
	node worker.Node

	mu               sync.Mutex
	started, running int
	overlapped       bool
	bodies           []string
}

const echoStopTime = time.Second

func (w *echoWorker) Serve(ctx context.Context) {
	w.update(func() {
		w.overlapped = w.overlapped || w.running > 0
		w.started++
		w.running++
	})
	defer w.update(func() { w.running-- })
	for ctxtime.Sleep(ctx, time.Millisecond) {
		messages, _ := w.node.Receive(ctx, receiveOne(time.Hour), 20*time.Second)
		for _, m := range messages {
			content, _ := sqs.ParseContent(m.Content)
			w.update(func() { w.bodies = append(w.bodies, string(content.Body)) })
		}
	}
	time.Sleep(echoStopTime)
}

func (w *echoWorker) update(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

func (w *echoWorker) expect(t *testing.T, started, running int, bodies ...string) {
	t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.started != started || w.running != running || w.overlapped || !slices.Equal(w.bodies, bodies) {
		t.Errorf("got %d started, %d running, overlap %v, bodies %q; want %d, %d, no overlap, %q",
			w.started, w.running, w.overlapped, w.bodies, started, running, bodies)
	}
}

func startWithEchoWorkers(t *testing.T) (*nodes, *[3]echoWorker) {
	t.Helper()
	c, workers := newNodes(t, 3), new([3]echoWorker)
	for i := range workers {
		c.configs[i].Workers = []worker.Factory{func(node worker.Node) worker.Worker {
			workers[i].node = node
			return &workers[i]
		}}
		c.start(i)
	}
	c.awaitReady()
	createQueue(t, c.list[c.awaitLeader()])
	return c, workers
}

func TestWorkersRunOncePerTermOfLeadership(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, workers := startWithEchoWorkers(t)
		first := c.leader()
		second, third := c.others(first)
		send(t, c.list[third], "a", 0)
		letNewsSpread()
		workers[first].expect(t, 1, 1, "a")
		workers[second].expect(t, 0, 0)

		// The leadership returns before the worker of the first term has stopped.
		for _, move := range [][2]int{{first, second}, {second, first}} {
			if err := c.transfer(move[0], move[1]); err != nil {
				t.Fatal(err)
			}
			c.await("the transfer", echoStopTime/2, func() bool { return c.leader() == move[1] })
			synctest.Wait()
		}
		time.Sleep(2 * echoStopTime)
		send(t, c.list[third], "b", 0)
		letNewsSpread()
		workers[first].expect(t, 2, 1, "a", "b")
		workers[second].expect(t, 1, 0)

		c.stop(first)
		workers[first].expect(t, 2, 0, "a", "b")
	})
}

func TestWorkersActOnlyOnTheLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, workers := startWithEchoWorkers(t)
		letNewsSpread()
		for i := range workers {
			node, leads := workers[i].node, i == c.leader()
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			_, err := node.Propose(ctx, raftfsm.Pulse{})
			cancel()
			if node.MayAct() != leads || (err == nil) != leads {
				t.Errorf("node %d, leader %v: may act %v, proposal returned %v", i, leads, node.MayAct(), err)
			}
		}
		leader := c.list[c.leader()]
		if leader.Drain(); workers[c.leader()].node.MayAct() {
			t.Error("the worker of a draining leader may act")
		}
		if got := leader.CourierStats(); got != (courier.Stats{}) {
			t.Errorf("without a delivery worker: got %+v", got)
		}
	})
}
