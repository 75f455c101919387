package cluster

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/courier"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/raftfsm"
)

// slowWorker is a worker that counts how often it is started, and is slow to stop.
type slowWorker struct {
	node worker.Node

	mu               sync.Mutex
	started, running int
	overlapped       bool
}

const workerStopTime = time.Second

func (w *slowWorker) Serve(ctx context.Context) {
	w.update(func() {
		w.overlapped = w.overlapped || w.running > 0
		w.started++
		w.running++
	})
	defer w.update(func() { w.running-- })
	<-ctx.Done()
	time.Sleep(workerStopTime)
}

func (w *slowWorker) update(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

func (w *slowWorker) expect(t *testing.T, started, running int) {
	t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.started != started || w.running != running || w.overlapped {
		t.Errorf("got %d started, %d running, overlap %v; want %d, %d, no overlap", w.started, w.running, w.overlapped, started, running)
	}
}

func startWithSlowWorkers(t *testing.T) (*nodes, *[3]slowWorker) {
	t.Helper()
	c, workers := newNodes(t, 3), new([3]slowWorker)
	for i := range workers {
		c.configs[i].Workers = []worker.Factory{func(node worker.Node) worker.Worker {
			workers[i].node = node
			return &workers[i]
		}}
		c.start(i)
	}
	c.awaitReady()
	c.awaitLeader()
	return c, workers
}

func TestWorkersRunOncePerTermOfLeadership(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, workers := startWithSlowWorkers(t)
		first := c.leader()
		second, _ := c.others(first)
		letNewsSpread()
		workers[first].expect(t, 1, 1)
		workers[second].expect(t, 0, 0)

		// The first node regains leadership before the worker from its earlier term has stopped.
		for _, move := range [][2]int{{first, second}, {second, first}} {
			if err := c.transfer(move[0], move[1]); err != nil {
				t.Fatal(err)
			}
			c.await("the transfer", workerStopTime/2, func() bool { return c.leader() == move[1] })
			synctest.Wait()
		}
		time.Sleep(2 * workerStopTime)
		workers[first].expect(t, 2, 1)
		workers[second].expect(t, 1, 0)

		c.stop(first)
		workers[first].expect(t, 2, 0)
	})
}

func TestWorkersActOnlyOnTheLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, workers := startWithSlowWorkers(t)
		letNewsSpread()
		for i := range workers {
			node, leads := workers[i].node, i == c.leader()
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			_, err := node.Propose(ctx, raftfsm.Tick{})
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
