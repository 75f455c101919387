package cluster

import (
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/raftfsm"
)

func (c *nodes) setAccess(value string) {
	c.t.Helper()
	if o := do(c.t, c.list[c.awaitLeader()], raftfsm.SetSetting{Name: "access", Value: value}); o.Err != nil {
		c.t.Fatal(o.Err)
	}
	time.Sleep(2 * pingEvery)
}

func TestEmptyMemberLearnsThatPeersEnforce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		c.setAccess("enforce")
		i := c.follower()
		c.stop(i)
		c.wipe(i)
		if !c.start(i).PeersEnforce() {
			t.Error("the empty member does not know that access is enforced")
		}
	})
}

func TestReportsOfEnforcementEndWhenAccessIsOpenAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		c.setAccess("enforce")
		c.setAccess("open")
		for i, n := range c.list {
			if n.PeersEnforce() {
				t.Errorf("n%d would close its admin port in an outage (the leader is n%d)", i+1, c.leader()+1)
			}
		}
	})
}

func TestOnlyReportsFromANewerStateCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		n := c.list[c.follower()]
		applied := n.machine.AppliedIndex()
		if n.peerAccess.note(n.clusterID(), applied); n.PeersEnforce() {
			t.Error("a peer that is not ahead has overruled the node's own state")
		}
		if n.peerAccess.note("earlier", applied+2000); n.PeersEnforce() {
			t.Error("a report from another cluster counts")
		}
		n.peerAccess.note(n.clusterID(), applied+1000)
		time.Sleep(2 * pingEvery) // the leader sends no report, like a leader of an older release
		if !n.PeersEnforce() {
			t.Error("the report was forgotten before the node caught up")
		}
	})
}
