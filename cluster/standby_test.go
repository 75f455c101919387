package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/pure/standby"
	"holdfast.internal/raftfsm"
)

func (c *nodes) standbyChange(i int) MemberChange {
	return MemberChange{Action: AddMember, Name: c.self(i).Name, Address: c.address(i), Standby: true}
}

// addStandby starts a new node, adds it as a standby, and returns its index.
func (c *nodes) addStandby() int {
	c.t.Helper()
	i := c.newcomer()
	c.start(i)
	c.finishAddingStandby(i)
	return i
}

func (c *nodes) finishAddingStandby(i int) {
	c.t.Helper()
	c.await(fmt.Sprint("standby ", c.self(i)), time.Minute, func() bool {
		p, err := c.list[c.awaitLeader()].ChangeMembers(c.t.Context(), c.standbyChange(i))
		if err != nil && !errors.Is(err, ErrNoLeader) {
			c.t.Fatal(err)
		}
		time.Sleep(100 * time.Millisecond)
		return p.Stage == StageDone
	})
}

// expectStandby checks that every running node knows node i as a standby, after more time than a promotion takes.
func (c *nodes) expectStandby(i int) {
	c.t.Helper()
	c.awaitReady()
	time.Sleep(2 * time.Second)
	for _, n := range c.list {
		if n == nil {
			continue
		}
		if s, ok := n.members.roster().named(c.self(i).Name); !ok || !n.group.isStandby(s) {
			c.t.Fatalf("%s: got %+v, want a standby", n.config.NodeName, s)
		}
	}
	if n := c.list[i]; n.Status().Role != "standby" || n.IsVoter() || !n.IsStandby() {
		c.t.Fatalf("got the role %s, want standby", n.Status().Role)
	}
}

func (c *nodes) expectListed(want standby.Names) {
	c.t.Helper()
	if got := c.list[c.awaitLeader()].machine.Settings().Standbys; got != want {
		c.t.Errorf("got the standbys %q, want %q", got, want)
	}
}

func TestStandbyNeverVotes(t *testing.T) {
	inCluster(t, func(_ *testing.T, c *nodes) {
		s := c.addStandby()
		for round := range 20 {
			if round == 10 {
				c.snapshot()
			}
			leader := c.awaitLeader()
			c.kill(leader)
			c.awaitLeader()
			c.start(leader)
			if round%5 == 0 {
				c.kill(s)
				c.start(s)
			}
			c.expectStandby(s)
		}
		c.change(0, AddMember, s)
		c.expectStandby(s)
		c.kill(s)
		c.wipe(s)
		c.start(s)
		c.change(0, ReplaceMember, s)
		c.expectStandby(s)
		c.sameState()
	})
}

func TestAddingAStandbySurvivesALeaderKillAtEachStep(t *testing.T) {
	for name, steps := range map[string]func(c *nodes, r reconfiguration, i int) error{
		"listed": func(c *nodes, r reconfiguration, i int) error {
			return r.listStandby(c.t.Context(), c.self(i).Name, true)
		},
		"added": func(c *nodes, r reconfiguration, i int) error {
			_, err := r.step(c.t.Context(), c.standbyChange(i))
			return err
		},
		"caught up": func(c *nodes, r reconfiguration, i int) error {
			_, err := r.step(c.t.Context(), c.standbyChange(i))
			c.awaitReady()
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, func(t *testing.T, c *nodes) {
				leader, s := c.leader(), c.newcomer()
				c.start(s)
				time.Sleep(time.Second)
				if err := c.list[leader].reconfigure(t.Context(), func(r reconfiguration) error { return steps(c, r, s) }); err != nil {
					t.Fatal(err)
				}
				c.kill(leader)
				time.Sleep(5 * time.Second)
				c.start(leader)
				c.finishAddingStandby(s)
				c.expectStandby(s)
			})
		})
	}
}

func TestOneVoterAndTwoStandbysCannotCommit(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		c.addStandby()
		c.addStandby()
		leader := c.leader()
		n, committed := c.list[leader], c.list[leader].group.commitIndex()
		for i := range 3 {
			if i != leader {
				c.kill(i)
			}
		}
		if n.group.confirm(t.Context(), "", 0) {
			t.Error("the standbys confirmed the leader for a read")
		}
		command, body := sendMessage("m", 0)
		if _, err := n.Do(t.Context(), command, body); err == nil || n.group.commitIndex() != committed {
			t.Errorf("got %v and the commit index %d, want an error and %d", err, n.group.commitIndex(), committed)
		}
	})
}

func TestPromoteAndRemoveStandbys(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		promoted, removed := c.addStandby(), c.addStandby()
		c.expectListed("n4,n5")
		c.underLoad(0, func() { c.change(0, PromoteMember, promoted) })
		c.change(removed, RemoveMember, removed)
		c.stop(removed)
		c.expectListed("")
		c.expectVoters()
		c.expectRefusal(0, PromoteMember, removed, RefusedUnknown, "no member n5")
		if _, err := c.list[0].ChangeMembers(t.Context(), c.standbyChange(promoted)); err == nil || !strings.Contains(err.Error(), "a voter cannot become a standby") {
			t.Errorf("got %v, want the demotion to be rejected", err)
		}
	})
}

func TestAbandonedPromotionOfAStandbyThatIsDownChangesNothing(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		s := c.addStandby()
		c.kill(s)
		time.Sleep(2 * upFor)
		if p, err := c.step(0, PromoteMember, s); err != nil || p.Stage != StageWaiting {
			t.Errorf("got %+v, %v; want it to wait", p, err)
		}
		c.stop(0)
		c.start(0)
		if _, err := c.step(0, PromoteMember, s); err != nil {
			t.Errorf("through a node that has just started: %v", err)
		}
		c.start(s)
		c.expectStandby(s)
	})
}

func TestNameOfAnAbandonedStandbyCanBeAddedAsAVoter(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		added := c.newcomer()
		c.start(added)
		if err := c.list[c.leader()].reconfigure(t.Context(), func(r reconfiguration) error { return r.listStandby(t.Context(), "n4", true) }); err != nil {
			t.Fatal(err)
		}
		c.change(0, AddMember, added)
		c.expectVoters()
		c.expectListed("")
	})
}

func TestStandbyCannotBeMoved(t *testing.T) {
	inCluster(t, func(_ *testing.T, c *nodes) {
		s := c.addStandby()
		c.stop(s)
		c.relocate(s, "elsewhere:1")
		c.start(s)
		c.expectRefusal(0, MoveMember, s, RefusedConflict, "member replace n4=elsewhere:1")
	})
}

func TestStandbysNeedTheirStateVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		for i := range 3 {
			c.configs[i].Seed = raftfsm.DefaultSettings()
			c.configs[i].Seed.VersionLimit = standby.Version - 1
			c.start(i)
		}
		c.awaitReady()
		s := c.newcomer()
		c.start(s)
		_, err := c.list[0].ChangeMembers(t.Context(), c.standbyChange(s))
		if refusal, ok := errors.AsType[*MemberError](err); !ok || refusal.Reason != RefusedVersion || len(c.list[0].Status().Members) != 3 {
			t.Errorf("got %v, want a rejection that changes nothing", err)
		}
	})
}
