package cluster

import (
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/line"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// A request that was authorized while access was open fails with ErrOutdated once access control is enforced, both on
// the leader and through followers.
func TestPremisesAreCheckedOnEveryWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		leader := c.list[c.awaitLeader()]
		createQueue(t, leader)
		receive := sqs.ReceiveMessage{Queue: queue, MaxMessages: 1, VisibilityTimeout: sqs.QueueDefault}
		poll := func(n *Node, wait time.Duration) {
			if d, err := n.Poll(t.Context(), line.Poll{Command: receive, Wait: wait}); !errors.Is(err, raftfsm.ErrOutdated) {
				t.Errorf("receive of %v: got %+v, %v", wait, d, err)
			}
		}
		var parked sync.WaitGroup
		for _, n := range c.list {
			parked.Go(func() { poll(n, 20*time.Second) })
		}
		c.await("parked receives", time.Second, func() bool { return leader.line.Parked() == 3 })
		do(t, leader, raftfsm.SetSetting{Name: "access", Value: "enforce"})
		for _, n := range c.list {
			poll(n, 0)
			for _, command := range []raftfsm.Command{
				sqs.DeleteQueue{Queue: queue}, sqs.ListQueueTags{Queue: queue}, sqs.PurgeQueue{Queue: sqs.QueueKey{Name: "missing"}},
			} {
				if o, err := n.Do(t.Context(), &raftfsm.Guarded{Command: command}); !errors.Is(o.Err, raftfsm.ErrOutdated) {
					t.Errorf("%T: got %+v, %v", command, o, err)
				}
			}
		}
		send, body := sendMessage("m", 0)
		leader.Do(t.Context(), send, body)
		parked.Wait()
		d, err := c.list[c.follower()].Poll(t.Context(), line.Poll{Command: receive, Premises: raftfsm.Premises{Enforced: true}})
		if len(d.Messages) != 1 || d.Messages[0].ReceiveCount != 1 {
			t.Errorf("got %+v, %v; want the message untouched", d, err)
		}
	})
}

func TestSyncTakesNoEntry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		leader, i := c.list[c.awaitLeader()], c.follower()
		createQueue(t, leader)
		before := leader.group.raft.Load().LastIndex()
		if err := c.list[i].Sync(t.Context()); err != nil || !c.list[i].Resource(raftfsm.QueueResource(queue)).Exists {
			t.Errorf("the follower lacks the queue: %v", err)
		}
		if last := leader.group.raft.Load().LastIndex(); last != before {
			t.Errorf("it took %d entries", last-before)
		}
		c.isolate(i)
		if err := c.list[i].Sync(t.Context()); !errors.Is(err, ErrNoLeader) {
			t.Errorf("cut off: got %v", err)
		}
	})
}

// A member that restarts at a state version without preconditions must still send them with its commands, because the
// cluster may have enabled access control meanwhile.
func TestMemberThatMissedTheGuards(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		for i := range c.configs {
			c.configs[i].Seed = raftfsm.DefaultSettings()
			c.configs[i].Seed.Version, c.configs[i].Seed.VersionLimit = 2, 2
			c.start(i)
		}
		c.awaitReady()
		leader, i := c.list[c.awaitLeader()], c.follower()
		open := &raftfsm.Guarded{Command: sqs.CreateQueue{Queue: queue}}
		if _, premises := raftfsm.Unguard(leader.machine.Sendable(open)); premises != nil {
			t.Fatal("state version 2 has a guard")
		}
		do(t, leader, open)
		c.stop(i)
		do(t, leader, raftfsm.SetSetting{Name: "state-version-limit", Value: "3"})
		do(t, leader, raftfsm.SetVersion{Version: 3})
		do(t, leader, raftfsm.SetSetting{Name: "access", Value: "enforce"})
		if o, err := c.start(i).Do(t.Context(), open); !errors.Is(o.Err, raftfsm.ErrOutdated) {
			t.Errorf("got %+v, %v", o, err)
		}
	})
}
