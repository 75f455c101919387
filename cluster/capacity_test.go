package cluster

import (
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/wal"
)

func TestStageIsNearCapacityOverTheWindow(t *testing.T) {
	const ms = time.Millisecond
	for name, test := range map[string]struct {
		perSecond stageTimes
		seconds   int
		want      map[string]int
	}{
		"below the thresholds":    {stageTimes{apply: 699 * ms, commit: 699 * ms, snapshot: 9 * ms}, 2000, nil},
		"burst after startup":     {stageTimes{apply: time.Second}, 419, nil},
		"apply":                   {stageTimes{apply: 700 * ms}, 2000, map[string]int{stageApply: 70}},
		"apply that fills commit": {stageTimes{apply: 900 * ms, commit: time.Second}, 600, map[string]int{stageApply: 90}},
		"commit and snapshot":     {stageTimes{commit: 800 * ms, snapshot: 10 * ms}, 600, map[string]int{stageCommit: 80, stageSnapshot: 1}},
	} {
		var c capacity
		var total stageTimes
		for range test.seconds {
			total = stageTimes{total.apply + test.perSecond.apply, total.commit + test.perSecond.commit, total.snapshot + test.perSecond.snapshot}
			c.observe(total)
		}
		if got := c.nearStages(); !maps.Equal(got, test.want) {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
		for range 600 {
			c.observe(total)
		}
		if got := c.nearStages(); len(got) > 0 {
			t.Errorf("%s: got %v after ten idle minutes, want none", name, got)
		}
	}
}

func TestEntryIsFullWhenNoFurtherCommandFits(t *testing.T) {
	for _, test := range []struct {
		size, steps int
		want        float64
	}{{maxEntrySize / 4, 0, 0.25}, {maxEntrySize/2 + 1, 0, 1}, {4 * maxEntrySize, 0, 1}, {100, sns.MaxSteps / 2, 0.5}} {
		if got := fullness([]*proposal{{command: make([]byte, test.size), steps: test.steps}}); got != test.want {
			t.Errorf("%d bytes and %d copies: got %v, want %v", test.size, test.steps, got, test.want)
		}
	}
}

// slowLog takes two seconds for each write while slow is set.
type slowLog struct {
	raft.LogStore
	slow atomic.Bool
}

func (l *slowLog) StoreLogs(entries []*raft.Log) error {
	if l.slow.Load() {
		time.Sleep(2 * time.Second)
	}
	return l.LogStore.StoreLogs(entries)
}

func TestBusyLogIsNearCapacityOnlyWithFullEntries(t *testing.T) {
	for size, want := range map[int]bool{100: false, maxEntrySize/2 + 1: true} {
		synctest.Test(t, func(t *testing.T) {
			config := bubbleConfig()
			log := &slowLog{LogStore: config.InMemory.Log}
			config.InMemory.Log, config.RequestTimeout = log, time.Minute
			n := start(t, config)
			createQueue(t, n)
			log.slow.Store(true)
			defer log.slow.Store(false)
			body, began := strings.Repeat("x", size), time.Now()
			var senders sync.WaitGroup
			for range 3 {
				senders.Go(func() {
					for time.Since(began) < capacityWindow*8/10 {
						send(t, n, body, 0)
					}
				})
			}
			senders.Wait()
			if got := n.Status().NearCapacity; got[stageCommit] > 0 != want {
				t.Errorf("messages of %d bytes: got %v, want the commit stage: %t", size, got, want)
			}
		})
	}
}

func TestApplyTimeExcludesTheWaitForTheFsync(t *testing.T) {
	var now time.Duration
	m := &raftMachine{Machine: raftfsm.New(wal.NewBodies(), nil), committed: &store.Committed{}}
	m.elapsed = func() time.Duration { now += time.Second; return now }
	m.awaitDurable = func(uint64) error { now += time.Hour; return nil }
	m.ApplyBatch([]*raft.Log{{Index: 1, Data: fixedTime(nil)}})
	if got := time.Duration(m.applyTime.Load()); got != time.Second {
		t.Errorf("got %v, want one step of the clock", got)
	}
}

func TestNodeReportsSlowSnapshotsAndBusyApply(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config := bubbleConfig()
		config.wrapFSM = func(fsm raft.BatchingFSM) raft.BatchingFSM {
			return faultySnapshots{fsm, func() error { time.Sleep(time.Minute); return nil }}
		}
		n := start(t, config)
		createQueue(t, n)
		synctest.Wait()
		setUnsaved(n, maxPendingBodies)
		if err := n.group.takeSnapshot(); err != nil {
			t.Fatal(err)
		}
		n.group.guarded.applyTime.Add(int64(8 * time.Minute))
		time.Sleep(2 * capacityEvery)
		if got, want := n.Status().NearCapacity, (map[string]int{stageApply: 80, stageSnapshot: 10}); !maps.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
		if m := n.Metrics(); m.SnapshotTime != time.Minute || m.ApplyTime != 8*time.Minute {
			t.Errorf("got %v in snapshots and %v in apply, want 1m and 8m", m.SnapshotTime, m.ApplyTime)
		}
	})
}

func TestApplyIsNotNearCapacityWhileANodeCatchesUp(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		i := c.follower()
		n := c.list[i]
		c.isolate(i)
		c.await("an unready follower", time.Minute, func() bool { return !n.Status().Ready })
		n.group.guarded.applyTime.Add(int64(8 * time.Minute))
		time.Sleep(2 * capacityEvery)
		c.heal()
		c.awaitReady()
		time.Sleep(2 * capacityEvery)
		if got := n.Status().NearCapacity; len(got) > 0 {
			t.Errorf("got %v, want no stage", got)
		}
	})
}
