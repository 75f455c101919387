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

func TestLagIsNotUnderstatedAfterAllVotersRestartWithClocksBehind(t *testing.T) {
	t.Parallel()
	inCluster(t, func(t *testing.T, c *nodes) {
		s := c.addStandby()
		time.Sleep(time.Minute) // the recovery point advances past the last entry
		for i := range 3 {
			c.kill(i)
		}
		for i := range 3 {
			c.configs[i].Now = func() time.Time { return time.Now().Add(-40 * time.Second) }
			c.start(i)
		}
		c.awaitReady()
		time.Sleep(2 * time.Second)
		c.isolate(s)
		send(t, c.list[c.leader()], "missed", 0)
		written := time.Now()
		time.Sleep(10 * time.Second)
		c.expectLag(s, written, time.Second)
		if got := c.standbyStatus(s, s).StandbyLag; got < 10*time.Second {
			t.Errorf("the standby reports a lag of %v, want at least 10s", got)
		}
	})
}

func TestStandbyThatLostItsDataLacksEveryWrite(t *testing.T) {
	t.Parallel()
	inCluster(t, func(t *testing.T, c *nodes) {
		began := time.Now()
		s := c.addStandby()
		send(t, c.list[c.leader()], "lost", 0)
		written, leader := time.Now(), c.leader()
		time.Sleep(10 * time.Second)
		c.kill(leader) // the standby reports a later term than that of the write
		c.awaitLeader()
		c.start(leader)
		time.Sleep(10 * time.Second)
		c.kill(s)
		c.wipe(s)
		c.start(s)
		time.Sleep(5 * time.Second)
		slack := written.Sub(began) + 5*time.Second // the first term began before the test
		c.expectLag(s, written, slack)
		c.kill(s)
		time.Sleep(5 * time.Second)
		c.expectLag(s, written, slack)
	})
}
