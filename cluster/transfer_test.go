package cluster

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cluster/raftguard"
)

// faultyTransfers is a transport that lets a test intercept the last step of a leadership transfer.
type faultyTransfers struct {
	raftguard.Transport
	step func(send func() error) error
}

func (f faultyTransfers) TimeoutNow(id raft.ServerID, to raft.ServerAddress, q *raft.TimeoutNowRequest, a *raft.TimeoutNowResponse) error {
	return f.step(func() error { return f.Transport.TimeoutNow(id, to, q, a) })
}

// spoilFirstTransfer replaces the last step of the next leadership transfer with step. Raft rejects entries until step
// returns, which imitates a transfer goroutine that is stuck forever.
func (c *nodes) spoilFirstTransfer(step func(send func() error) error) {
	c.t.Helper()
	var spoiled atomic.Bool
	once := func(send func() error) error {
		if spoiled.Swap(true) {
			return send()
		}
		return step(send)
	}
	for _, n := range c.list {
		sound := n.group.transport
		err := n.group.reopen(func() error {
			n.group.transport = func() raftguard.Transport { return faultyTransfers{sound(), once} }
			return nil
		})
		if err != nil {
			c.t.Fatal(err)
		}
	}
	c.sendFor(c.awaitLeader(), 2*raftIOTimeout) // gives all connections time to reach the new raft instances
}

// transfer tries to transfer leadership between the nodes with the given indexes.
func (c *nodes) transfer(from, to int) error {
	return c.list[from].group.transfer(pong{RaftID: string(c.list[to].group.id)})
}

func TestTransferThatHangsIsSurvived(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		c.spoilFirstTransfer(func(func() error) error {
			<-t.Context().Done()
			return nil
		})
		leader, before := c.awaitLeader(), c.stored()
		if err := c.transfer(leader, c.follower()); err == nil {
			t.Fatal("the transfer succeeded")
		}
		if sent, got := c.sendFor(leader, 3*time.Second), c.stored(); got != before+sent {
			t.Errorf("got %d messages, want %d", got, before+sent)
		}
	})
}

func TestTransferThatHangsAfterItsSuccessIsSurvived(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		c.spoilFirstTransfer(func(send func() error) error {
			err := send()
			<-t.Context().Done()
			return err
		})
		first := c.awaitLeader()
		stuck := c.list[first].group.raft.Load()
		for _, to := range []int{c.follower(), first} {
			if err := c.transfer(c.awaitLeader(), to); err != nil {
				t.Fatal(err)
			}
			c.sendFor(first, 3*time.Second)
		}
		if c.list[first].group.raft.Load() == stuck {
			t.Error("raft was not opened anew")
		}
	})
}

func TestTransferThatFailsIsRepeatedLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, free := startOnDisks(t)
		c.spoilFirstTransfer(func(func() error) error { return errors.New("lost") })
		low := c.awaitLeader()
		sound := c.list[low].group.raft.Load()
		free[low].Store(0)
		c.sendFor(low, 4*stepDownCheck)
		time.Sleep(stepDownPause - 4*stepDownCheck)
		if c.awaitLeader() != low || c.list[low].group.raft.Load() != sound {
			t.Error("the leader did not go on as it was")
		}
		c.sendFor(low, 6*stepDownCheck)
		if c.awaitLeader() == low {
			t.Error("the leadership is still on the low disk")
		}
	})
}

// The cluster has no snapshot yet, and raft takes no snapshot during a leadership transfer.
func TestTransferToAMemberThatVanishes(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		leader, gone := c.awaitLeader(), c.follower()
		sendMany(t, c.list[leader], queue, "before", 3)
		c.awaitApplied()
		c.isolate(gone)
		if err := c.transfer(leader, gone); err == nil {
			t.Fatal("the transfer succeeded")
		}
		sendMany(t, c.list[leader], queue, "after", 1)
		c.heal()
		if got := c.stored(); got != 4 {
			t.Errorf("got %d messages, want 4", got)
		}
		c.await("equal states", time.Minute, func() bool { return c.list[leader].FullDigest() == c.list[gone].FullDigest() })
	})
}

func TestReopenOnDiskWithoutASnapshot(t *testing.T) {
	t.Parallel()
	c := diskConfig(t)
	n := start(t, c)
	createQueue(t, n)
	sendMany(t, n, queue, "before", 1)
	if err := n.group.reopen(func() error { return nil }); err != nil {
		t.Fatal(err)
	}
	if d := receive(t, n, 20*time.Second); len(d.Messages) != 1 {
		t.Errorf("got %d messages, want 1", len(d.Messages))
	}
	if report, err := store.Verify(c.DataDir); err != nil || !report.OK() || report.Segments.Bodies != 1 {
		t.Errorf("got %+v, %v, want a sound snapshot with the body", report, err)
	}
}
