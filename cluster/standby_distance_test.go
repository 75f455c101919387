package cluster

import (
	"bytes"
	"context"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
)

// longestRoundTrip is the longest supported round trip to a standby.
const longestRoundTrip = 200 * time.Millisecond

// inTwoSites runs a test on three voters with one queue, and a running node s at longestRoundTrip from them that has
// yet to be added.
func inTwoSites(t *testing.T, test func(t *testing.T, c *nodes, s int)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		s := c.newcomer()
		far := c.address(s)
		for i := range c.configs {
			dial := c.configs[i].peerDial
			c.configs[i].peerDial = func(ctx context.Context, to string) (net.Conn, error) {
				if i != s && to != far {
					return dial(ctx, to)
				}
				if !ctxtime.Sleep(ctx, 2*longestRoundTrip) { // the handshakes of TCP and TLS
					return nil, ctx.Err()
				}
				conn, err := dial(ctx, to)
				if err != nil {
					return nil, err
				}
				near, relay := net.Pipe()
				go copyDelayed(t.Context(), conn, relay)
				go copyDelayed(t.Context(), relay, conn)
				return near, nil
			}
		}
		for i := range 3 {
			c.start(i)
		}
		c.awaitReady()
		createQueue(t, c.list[c.awaitLeader()])
		c.start(s)
		test(t, c, s)
	})
}

// copyDelayed delays one direction of a connection by half of longestRoundTrip, without limiting its bandwidth.
func copyDelayed(ctx context.Context, to, from net.Conn) {
	type chunk struct {
		data []byte
		due  time.Time
	}
	chunks := make(chan chunk, 1024)
	go func() {
		defer close(chunks)
		for buffer := make([]byte, 64<<10); ; {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			chunks <- chunk{bytes.Clone(buffer[:n]), time.Now().Add(longestRoundTrip / 2)}
		}
	}()
	for c := range chunks {
		if !ctxtime.Sleep(ctx, time.Until(c.due)) {
			break
		}
		if _, err := to.Write(c.data); err != nil {
			break
		}
	}
	_, _ = to.Close(), from.Close()
	for range chunks { // unblocks the reader
	}
}

// commitEntries has the leader commit entries without commands, which cost a test far less than sends.
func (c *nodes) commitEntries(count int) {
	n := c.list[c.awaitLeader()]
	var proposers sync.WaitGroup
	for range 20 {
		proposers.Go(func() {
			for range count / 20 {
				if err := n.group.raft.Load().Apply(raftfsm.AppendEntryHeader(nil, n.machine.Version(), n.Now()), 0).Error(); err != nil {
					c.t.Error(err)
					return
				}
			}
		})
	}
	proposers.Wait()
}

// buildBacklog cuts the standby off while the leader commits a backlog, and returns the backlog's last index.
func (c *nodes) buildBacklog(s, entries int) uint64 {
	c.isolate(s)
	time.Sleep(5 * time.Second) // the requests in flight time out
	c.commitEntries(entries)
	send(c.t, c.list[c.leader()], "last", 0)
	c.heal()
	return c.list[c.leader()].machine.AppliedIndex()
}

func TestDistantStandbyAppliesABacklog(t *testing.T) {
	t.Parallel()
	inTwoSites(t, func(t *testing.T, c *nodes, s int) {
		c.finishAddingStandby(s)
		goal, began := c.buildBacklog(s, 20_000), time.Now()
		c.await("backlog applied", 15*time.Second, func() bool { return c.list[s].machine.AppliedIndex() >= goal })
		t.Logf("the backlog took %v", time.Since(began))
		if c.list[s].group.installed.Load() != nil {
			t.Error("the standby was sent a snapshot instead of the entries")
		}
		c.sameState()
	})
}

func TestLeadersDieWhileADistantStandbyCatchesUp(t *testing.T) {
	t.Parallel()
	inTwoSites(t, func(t *testing.T, c *nodes, s int) {
		c.finishAddingStandby(s)
		goal := c.buildBacklog(s, 6000)
		for range 2 {
			before := c.list[s].machine.AppliedIndex()
			c.await("progress", 15*time.Second, func() bool { return c.list[s].machine.AppliedIndex() > before })
			if c.list[s].machine.AppliedIndex() >= goal {
				t.Fatal("the standby caught up before the leader was killed")
			}
			leader := c.awaitLeader()
			c.kill(leader)
			send(t, c.list[c.awaitLeader()], "later", 0)
			c.start(leader)
		}
		c.sameState()
	})
}

// The link needs 8 s for the backlog, so a request that holds most of it times out.
// The load takes 70% of the link, so requests that time out and are repeated would keep the standby behind.
func TestStandbyCatchesUpOverASlowLink(t *testing.T) {
	t.Parallel()
	inCluster(t, func(t *testing.T, c *nodes) {
		s, leader, body := c.addStandby(), c.list[c.leader()], strings.Repeat("x", 16_000)
		c.stop(s)
		for range 300 {
			send(t, leader, body, 0)
		}
		c.lan.slow(512 << 10)
		defer c.lan.slow(0)
		n, ticks := c.start(s), time.Tick(44*time.Millisecond)
		for began := time.Now(); leader.machine.AppliedIndex() > n.machine.AppliedIndex()+10; <-ticks {
			if send(t, leader, body, 0); time.Since(began) > time.Minute {
				t.Fatalf("the standby is still %d entries behind", leader.machine.AppliedIndex()-n.machine.AppliedIndex())
			}
		}
	})
}

// The load of 1,000 entries per second is more than Raft's own requests carry.
func TestDistantStandbyJoinsUnderLoadAndServes(t *testing.T) {
	t.Parallel()
	inTwoSites(t, func(t *testing.T, c *nodes, s int) {
		c.commitEntries(100)
		c.snapshot()
		func() {
			ctx, cancel := context.WithCancel(t.Context())
			var load sync.WaitGroup
			defer load.Wait()
			defer cancel()
			load.Go(func() {
				for ctxtime.Sleep(ctx, 20*time.Millisecond) {
					c.commitEntries(20)
				}
			})
			c.finishAddingStandby(s)
			for range 30 {
				time.Sleep(100 * time.Millisecond)
				ready, reasons := c.list[s].Ready()
				if m := c.standbyStatus(c.leader(), s); !ready || !m.Up || m.StandbyLag > time.Second {
					t.Fatalf("got %+v and the reasons %q, want a ready standby with a lag of at most 1s", m, reasons)
				}
			}
		}()
		if installed := c.list[s].group.installed.Load(); installed == nil || *installed != nil {
			t.Error("the standby has not installed a snapshot")
		}
		changes := c.list[s].Metrics().LeaderChanges
		time.Sleep(10 * time.Second)
		time.AfterFunc(time.Second, func() { send(t, c.list[s], "forwarded", 0) })
		if d := receive(t, c.list[s], 5*time.Second); len(d.Messages) != 1 || bodyOf(t, d.Messages[0]) != "forwarded" {
			t.Errorf("got %+v, want the message", d.Messages)
		}
		if got := c.list[s].Metrics().LeaderChanges; got != changes {
			t.Errorf("the standby has counted %d leader changes that did not happen", got-changes)
		}
		c.sameState()
	})
}
