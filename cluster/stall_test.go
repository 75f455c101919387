package cluster

import (
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// expectAllReady checks that every running node stays ready for the duration d.
func (c *nodes) expectAllReady(d time.Duration) {
	c.t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		for i, n := range c.list {
			if n != nil && c.reasons(i) != "" {
				c.t.Fatalf("%s is not ready: %s", n.config.NodeName, c.reasons(i))
			}
		}
	}
}

// The follower still responds to heartbeats, so the leader keeps its role.
func TestNodesAreUnreadyWhileCommitsStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startOnModelDisks(t, 3)
		leader := c.leader()
		slow, dead := c.others(leader)
		c.kill(dead)
		c.disk(slow).syncUpTo(c.disk(slow).written())
		result := ask(t, c.list[leader], "m")
		c.expectAllReady(4 * time.Second)
		time.Sleep(2 * time.Second)
		for _, i := range []int{leader, slow} {
			for _, want := range []string{"commits have stalled", c.self(dead).Name + " does not respond", c.self(slow).Name + " has stored"} {
				if got := strings.Join(c.list[i].Status().Reasons, "; "); !strings.Contains(got, want) {
					t.Errorf("%s: got reasons %q, want %q", c.self(i).Name, got, want)
				}
			}
		}
		if reports := c.list[leader].Reports(t.Context()); len(reports) != 1 || reports[0].Ready {
			t.Errorf("got reports %+v, want one of an unready member", reports)
		}
		c.releaseDisks()
		<-result
		c.expectService()
	})
}

func TestNodeIsUnreadyWhileItsOwnWorkStalls(t *testing.T) {
	for cause, stall := range map[string]func(n *Node, disk *modelDisk) (resume func()){
		"has not synced its log": func(_ *Node, disk *modelDisk) func() {
			disk.syncUpTo(disk.written())
			return disk.release
		},
		"has not applied": func(n *Node, _ *modelDisk) func() {
			resumed := make(chan struct{})
			n.group.guarded.awaitDurable = func(uint64) error { <-resumed; return nil }
			return func() { close(resumed) }
		},
	} {
		t.Run(cause, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				config, disk, log := bubbleConfig(), newModelDisk(), &logBuffer{}
				config.InMemory.Log, config.Logger = disk, slog.New(slog.NewTextHandler(log, nil))
				n := start(t, config)
				createQueue(t, n)
				synctest.Wait()
				resume := stall(n, disk)
				result := ask(t, n, "m")
				time.Sleep(7 * time.Second)
				if ready, reasons := n.Ready(); ready || !strings.Contains(reasons[0], cause) || strings.Count(log.String(), cause) != 1 {
					t.Errorf("got ready %v, %q; want %q there and once in the log:\n%s", ready, reasons, cause, log)
				}
				resume()
				<-result
				synctest.Wait()
				if ready, reasons := n.Ready(); !ready {
					t.Errorf("afterwards: got %q", reasons)
				}
			})
		})
	}
}

func TestSlowCommitsAndElectionsLeaveNodesReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startOnModelDisks(t, 3)
		leader := c.leader()
		term := c.list[leader].Status().Term
		var syncTime atomic.Int64
		syncTime.Store(int64(time.Second))
		for i := range c.list {
			c.disk(i).delay = func() { time.Sleep(time.Duration(syncTime.Load())) }
		}
		for range 10 {
			ask(t, c.list[leader], "m")
			c.expectAllReady(700 * time.Millisecond)
		}
		c.expectAllReady(5 * time.Second)
		if got := c.list[leader].Status().Term; got != term || c.stored() != 10 {
			t.Errorf("on slow disks: got term %d and %d messages, want term %d and 10", got, c.stored(), term)
		}
		syncTime.Store(0)
		c.kill(leader)
		c.expectAllReady(10 * time.Second)
	})
}

func TestBackpressureLeavesNodesReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, free := startOnDisks(t)
		for i := range free {
			free[i].Store(0)
		}
		time.Sleep(2 * time.Second)
		result := ask(t, c.list[c.leader()], "m")
		c.expectAllReady(c.list[0].config.RequestTimeout + time.Second)
		if got := <-result; got.err == nil {
			t.Error("the send was not held back")
		}
	})
}

// Of four voters, one is dead and one stores no entries. Removing the dead voter lets the other two form a majority.
func TestRemovalEndsAStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startOnModelDisks(t, 4)
		leader := c.leader()
		dead, slow := (leader+1)%4, (leader+2)%4
		c.kill(dead)
		c.disk(slow).syncUpTo(c.disk(slow).written())
		result := ask(t, c.list[leader], "m")
		c.awaitReason(leader, "commits have stalled")
		letNewsSpread()
		if _, err := c.step(leader, RemoveMember, dead); err != nil {
			t.Error(err)
		}
		<-result
		send(t, c.list[leader], "m", 0)
	})
}

func TestStalledLeaderCanBeDrained(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		letNewsSpread()
		leader, resumed := c.list[c.leader()], make(chan struct{})
		leader.group.guarded.awaitDurable = func(uint64) error { <-resumed; return nil }
		result := ask(t, leader, "m")
		c.awaitReason(c.follower(), "commits have stalled")
		letNewsSpread()
		if err := leader.TryDrain(t.Context()); err != nil {
			t.Error(err)
		}
		close(resumed)
		<-result
	})
}
