package cluster

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/raftfsm"
)

// Cluster time lags behind the wall clocks after a failover. Restarting all nodes must preserve that lag.
func TestColdStartKeepsTheLag(t *testing.T) {
	for _, from := range []string{"log", "snapshot"} {
		t.Run(from, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var lag atomic.Int64
				c := newNodes(t, 3)
				for i := range c.list {
					c.configs[i].Now = func() time.Time { return time.Now().Add(time.Duration(lag.Load())) }
					c.start(i)
				}
				c.awaitReady()
				lag.Store(int64(300 * time.Millisecond))
				first := c.awaitLeader()
				c.stop(first)
				c.start(first)
				c.awaitReady()
				c.awaitApplied()
				if from == "snapshot" {
					for _, n := range c.list {
						if err := n.group.raft.Load().Snapshot().Error(); err != nil {
							t.Fatal(err)
						}
					}
				}

				before := c.list[c.awaitLeader()].Now()
				began := time.Now()
				leader := c.leader()
				for i := range c.list {
					c.kill((leader + i) % 3)
				}
				for i := range c.list {
					c.start(i)
				}
				passed := c.list[c.awaitLeader()].Now().Sub(before)
				if want := time.Since(began); (passed - want).Abs() > 10*time.Millisecond {
					t.Errorf("%v of cluster time have passed in %v", passed, want)
				}
			})
		})
	}
}

// A single node keeps the lag of cluster time behind the wall clock that it inherited from its former cluster.
func TestSingleNodeKeepsAnInheritedLag(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config := bubbleConfig()
		n := start(t, config)
		restart := func() {
			stop(t, n)
			time.Sleep(time.Second)
			n = start(t, config)
		}
		if _, err := n.group.proposeOnce(t.Context(), raftfsm.NoteLag{Milliseconds: 300}, raftfsm.Origin{}, time.Second); err != nil {
			t.Fatal(err)
		}
		restart()

		before, began := n.Now(), time.Now()
		restart()
		if passed, want := n.Now().Sub(before), time.Since(began); (passed - want).Abs() > 10*time.Millisecond {
			t.Errorf("%v of cluster time have passed in %v", passed, want)
		}
	})
}
