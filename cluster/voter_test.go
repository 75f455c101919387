package cluster

import (
	"testing"
	"time"
)

func TestNewMemberIsReadyBeforeItIsAVoter(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		leader, added := c.leader(), c.newcomer()
		n := c.start(added)
		c.await("the node to be added", time.Minute, func() bool {
			p, err := c.step(leader, AddMember, added)
			return err == nil && p.Stage == StageCatchingUp
		})
		readyWithoutVote := false
		for deadline := time.Now().Add(time.Minute); !n.IsVoter() && time.Now().Before(deadline); time.Sleep(time.Millisecond) {
			ready, _ := n.Ready()
			readyWithoutVote = readyWithoutVote || ready
		}
		if !readyWithoutVote {
			t.Error("the node was a voter as soon as it was ready")
		}
		if !c.list[leader].members.roster().votes("n4") {
			t.Fatal("the leader has not promoted the node")
		}
		c.snapshot() // forces the restart to read the configuration from a snapshot
		for i := range c.list {
			c.stop(i)
			n := c.start(i)
			c.await("a restarted member to be a voter", time.Minute, n.IsVoter)
		}
	})
}
