package cluster

import (
	"testing"
	"time"
)

// standbyStatus returns what node witness reports about the standby s, whose name sorts after those of the voters.
func (c *nodes) standbyStatus(witness, s int) MemberStatus {
	return c.list[witness].Status().Members[s]
}

// expectLag checks that the leader reports the time since a write was acknowledged, plus at most slack.
func (c *nodes) expectLag(s int, written time.Time, slack time.Duration) {
	c.t.Helper()
	got := c.standbyStatus(c.awaitLeader(), s).StandbyLag
	if want := time.Since(written).Truncate(time.Millisecond); got < want || got > want+slack {
		c.t.Fatalf("got a lag of %v, want %v to %v", got, want, want+slack)
	}
}

func (c *nodes) awaitNoLag(s int) {
	c.t.Helper()
	c.await("no lag", 15*time.Second, func() bool { return c.standbyStatus(c.awaitLeader(), s).StandbyLag == 0 })
}

func TestLagOfAFrozenStandbyGrowsWithTheClock(t *testing.T) {
	t.Parallel()
	inTwoSites(t, func(t *testing.T, c *nodes, s int) {
		c.finishAddingStandby(s)
		c.awaitNoLag(s)
		time.Sleep(10 * time.Second)
		for i := range c.list {
			if got := c.standbyStatus(i, s).StandbyLag; got > time.Second {
				t.Errorf("n%d reports a lag of %v on an idle cluster", i+1, got)
			}
		}
		c.isolate(s)
		time.Sleep(5 * time.Second)
		c.expectLag(s, time.Now(), 0) // the standby still has everything

		send(t, c.list[c.leader()], "missed", 0)
		written := time.Now()
		c.underLoad(c.leader(), func() {
			for range 5 {
				time.Sleep(time.Second)
				c.expectLag(s, written, pingEvery)
			}
		})
		c.snapshot()
		for i := range 3 { // afterward, no voter has ever heard from the standby
			c.kill(i)
			c.awaitLeader()
			c.start(i)
			time.Sleep(5 * time.Second)
			c.expectLag(s, written, pingEvery)
		}
		c.heal()
		c.awaitNoLag(s)
	})
}

func TestLagIsNotUnderstatedAfterAllVotersRestart(t *testing.T) {
	t.Parallel()
	inCluster(t, func(t *testing.T, c *nodes) {
		s := c.addStandby()
		time.Sleep(10 * time.Second)
		termBefore, leader := time.Now(), c.leader()
		c.kill(leader)
		send(t, c.list[c.awaitLeader()], "replicated", 0)
		c.start(leader)
		time.Sleep(3 * time.Second)
		c.kill(s)
		send(t, c.list[c.leader()], "missed", 0)
		written := time.Now()
		time.Sleep(5 * time.Second)
		for i := range 3 {
			c.kill(i)
		}
		for i := range 3 {
			c.start(i)
		}
		c.awaitReady()
		c.expectLag(s, written, written.Sub(termBefore))
	})
}

func TestStatusShowsTheClockOffsetOfAStandby(t *testing.T) {
	t.Parallel()
	inCluster(t, func(t *testing.T, c *nodes) {
		s := c.newcomer()
		c.configs[s].Now = func() time.Time { return time.Now().Add(time.Minute) }
		c.start(s)
		c.finishAddingStandby(s)
		if got := c.standbyStatus(c.leader(), s).ClockOffset; got.Round(time.Second) != time.Minute {
			t.Errorf("got the clock offset %v, want 1m", got)
		}
	})
}
