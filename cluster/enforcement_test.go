package cluster

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/raftfsm"
)

func TestEnforcesFromTheFirstEntry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		for i := range c.configs {
			c.configs[i].Seed = raftfsm.DefaultSettings()
			c.configs[i].Seed.Access = raftfsm.PoliciesEnforce
			n := c.start(i)
			go func() {
				<-n.machine.Formed()
				if got := n.Settings().Access; got != raftfsm.PoliciesEnforce {
					t.Errorf("n%d: formed with access %s", i+1, got)
				}
			}()
		}
		c.awaitReady()
		c.kill(c.follower())
		time.Sleep(2 * upFor)
		if got := c.list[c.awaitLeader()].group.seed().Version; got < enforceVersion {
			t.Errorf("with a silent founder it would form at version %d, which is open", got)
		}
	})
}

func TestObstaclesToEnforce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		for i := range c.configs {
			c.configs[i].Seed = raftfsm.DefaultSettings()
			c.configs[i].Seed.VersionLimit = enforceVersion - 1
			c.start(i)
		}
		c.awaitReady()
		n := c.list[c.awaitLeader()]
		obstacles := func() string {
			e, err := n.Enforcement(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return strings.Join(e.Obstacles, "; ")
		}
		if got := obstacles(); !strings.Contains(got, "is at state version 2 ") || strings.Count(got, "has not reached") != 2 {
			t.Errorf("got obstacles %q, want the version, here and on two members", got)
		}
		if _, err := n.Do(t.Context(), raftfsm.SetSetting{Name: "state-version-limit", Value: "0"}); err != nil {
			t.Fatal(err)
		}
		c.await("no obstacle", time.Minute, func() bool { return obstacles() == "" })
		down := c.follower()
		c.kill(down)
		c.await("a silent member", time.Minute, func() bool { return obstacles() == c.self(down).Name+" does not respond" })
	})
}
