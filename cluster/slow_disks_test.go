package cluster

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
)

const slowSync = time.Millisecond

// onSlowDisk returns an in-memory store whose log syncs take slowSync. If overlap is false, the log hides its
// StartStore method, so that a leader syncs before it replicates.
func onSlowDisk(overlap bool, sleep func(time.Duration)) *store.InMemory {
	m, disk := store.NewInMemory(), newModelDisk()
	m.Log, disk.delay = disk, func() { sleep(slowSync) }
	if !overlap {
		m.Log = struct{ raft.LogStore }{m.Log}
	}
	return m
}

// timeSends measures concurrent publishers that send 1 KiB messages, each waiting for a response before its next send.
func timeSends(t testing.TB, n *Node, publishers, each int) (median time.Duration, perSecond float64) {
	command, content := sendMessage(string(make([]byte, 1024)), 0)
	took, began := make([]time.Duration, publishers*each), time.Now()
	var all sync.WaitGroup
	for own := range slices.Chunk(took, each) {
		all.Go(func() {
			for i := range own {
				sent := time.Now()
				if _, err := n.Do(t.Context(), command, content); err != nil {
					t.Error(err)
				}
				own[i] = time.Since(sent)
			}
		})
	}
	all.Wait()
	perSecond = float64(len(took)) / time.Since(began).Seconds()
	slices.Sort(took)
	return took[len(took)/2], perSecond
}

// Only the disks consume virtual time. The test uses one publisher, because the scheduler decides how several
// publishers share log entries; BenchmarkSlowDisks covers that case.
func TestSendWaitsForOneSlowDisk(t *testing.T) {
	for overlap, want := range map[bool]time.Duration{true: slowSync, false: 2 * slowSync} {
		synctest.Test(t, func(t *testing.T) {
			c := newNodes(t, 3)
			for i := range c.list {
				c.configs[i].InMemory = onSlowDisk(overlap, time.Sleep)
				c.start(i)
			}
			c.awaitReady()
			leader := c.list[c.awaitLeader()]
			createQueue(t, leader)
			if got, _ := timeSends(t, leader, 1, 50); got != want {
				t.Errorf("overlap %v: one publisher waits for %v, want %v", overlap, got, want)
			}
		})
	}
}
