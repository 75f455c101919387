package cluster

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// A follower returns after an outage, and the other follower dies. The two remaining nodes must commit promptly.
func TestReturningFollowerCountsAtOnce(t *testing.T) {
	for _, test := range []struct {
		away                time.Duration
		partition, snapshot bool
	}{
		{2 * time.Second, false, false},
		{12 * time.Second, false, false},
		{22 * time.Second, false, true},
		{120 * time.Second, false, false},
		{2 * time.Second, true, true},
		{28 * time.Second, true, false},
		{63 * time.Second, true, true},
	} {
		t.Run(fmt.Sprintf("%v,partition=%v,snapshot=%v", test.away, test.partition, test.snapshot), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := startOnModelDisks(t, 3)
				leader := c.leader()
				back, dead := c.others(leader)
				if test.partition {
					c.isolate(back)
				} else {
					c.kill(back)
				}
				sendMany(t, c.list[leader], queue, "missed", 5)
				if test.snapshot {
					c.snapshot()
				}
				time.Sleep(test.away)
				if c.heal(); !test.partition {
					c.start(back)
				}
				time.Sleep(200 * time.Millisecond)
				c.kill(dead)
				c.expectSend(leader, time.Second)
			})
		})
	}
}

// A follower responds to heartbeats while its appends time out. It recovers just as the other follower dies.
func TestFollowerThatFailedAppendsCountsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startOnModelDisks(t, 3)
		leader := c.leader()
		back, dead := c.others(leader)
		c.disk(back).syncUpTo(c.disk(back).written())
		sendMany(t, c.list[leader], queue, "missed", 5)
		time.Sleep(65 * time.Second) // by now, Raft's longest replication backoff would just have begun
		c.disk(back).release()
		c.kill(dead)
		c.expectSend(leader, time.Second)
	})
}
