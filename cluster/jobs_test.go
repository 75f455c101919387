package cluster

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// The test restarts all nodes on disk, with pending deliveries both in a snapshot and in the log after it. In long mode
// it runs in real time, checks the memory per pending delivery, and logs the timings.
func TestRestartWithJobs(t *testing.T) {
	if !testenv.Long() {
		synctest.Test(t, func(t *testing.T) { restartWithJobs(t, 4000) })
		return
	}
	for _, jobs := range []int{100_000, 1_000_000} {
		t.Run(fmt.Sprint(jobs), func(t *testing.T) {
			each, pause, ready := restartWithJobs(t, jobs)
			t.Logf("%d bytes a job and node; a snapshot stopped a node for %v; all ready after %v", each, pause, ready)
			if each > 200 {
				t.Errorf("got %d bytes a job and node, want at most 200", each)
			}
		})
	}
}

func restartWithJobs(t *testing.T, jobs int) (bytesEach int64, pause, ready time.Duration) {
	t.Helper()
	b := startBacklog(t)
	before := heapInUse()
	b.publish(0, jobs*9/10)
	pause = b.snapshot()
	b.publish(jobs*9/10, jobs)
	bytesEach = (heapInUse() - before) / int64(jobs*len(b.list))
	ready = b.restart()
	leader := b.list[b.awaitLeader()]
	if got := countLive(leader.machine, leader.stores.Segments()).messages; got != uint64(jobs) {
		t.Errorf("the snapshotter counts %d jobs, want %d", got, jobs)
	}
	b.pause(false)
	b.awaitNoJobs()
	b.awaitApplied()
	if got := leader.JobCensus()[0].Delivered; got != uint64(jobs) || b.posts.Load() < int64(jobs) {
		t.Errorf("got %d delivered by %d posts, want %d", got, b.posts.Load(), jobs)
	}
	b.snapshot()
	if left := leader.stores.Segments().Bodies; left != 0 {
		t.Errorf("%d delivered bodies are still on disk", left)
	}
	return bytesEach, pause, ready
}

// backlog is a three-node cluster on disk with ten subscriptions, which start out paused.
type backlog struct {
	*nodes
	keys  []sns.SubscriptionKey
	posts atomic.Int64
}

func startBacklog(t *testing.T) *backlog {
	t.Helper()
	dir := t.TempDir() // created first, so that it is removed after the nodes stop
	b := &backlog{nodes: newNodes(t, 3)}
	for i := range b.configs {
		c := &b.configs[i]
		c.InMemory, c.DataDir, c.DiskReserve, c.RequestTimeout = nil, dir+"/"+c.NodeName, 1, time.Minute
		c.callEndpoint = func(context.Context, delivery.Request) delivery.Result {
			b.posts.Add(1)
			return delivery.Result{Class: delivery.Delivered}
		}
	}
	b.restart()
	for i := range byte(10) {
		b.keys = append(b.keys, subscribeHook(t, b.list[0], i+1, ""))
	}
	b.pause(true)
	return b
}

func (b *backlog) pause(paused bool) {
	for _, key := range b.keys {
		do(b.t, b.list[0], sns.PauseSubscription{Subscription: key, Paused: paused})
	}
}

// publish publishes messages until the number of pending deliveries has grown from "from" to "to".
func (b *backlog) publish(from, to int) {
	const publishers = 8
	each := (to - from) / len(b.keys) / publishers
	var all sync.WaitGroup
	for i := range publishers {
		all.Go(func() { publishNumbers(b.t, b.list[0], from+i*each, each) })
	}
	all.Wait()
	b.await("all jobs", time.Minute, func() bool { return jobCount(b.list[0]) == to })
	b.awaitApplied()
}

// snapshot takes a snapshot on each node, and returns the longest time that a read of the state was blocked.
func (b *backlog) snapshot() (pause time.Duration) {
	for _, n := range b.list {
		done := make(chan error, 1)
		go func() { done <- n.group.raft.Load().Snapshot().Error() }()
		for len(done) == 0 {
			began := time.Now()
			time.Sleep(100 * time.Microsecond)
			n.machine.View(func(raftfsm.View) { pause = max(pause, time.Since(began)) })
		}
		if err := <-done; err != nil {
			b.t.Fatal(err)
		}
	}
	return pause
}

// restart kills the running nodes, starts all nodes, and returns how long they took to become ready.
func (b *backlog) restart() time.Duration {
	for i := range b.list {
		if b.list[i] != nil {
			b.kill(i)
		}
	}
	began := time.Now()
	for i := range b.list {
		b.start(i)
	}
	b.awaitReady()
	return time.Since(began)
}

func heapInUse() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
