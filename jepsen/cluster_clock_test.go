package jepsen_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/workload"
)

// clockSlack returns the tolerated time error, which is small compared with the injected skew of one hour.
func clockSlack() time.Duration { return tolerance(time.Second, 10*time.Second) }

// expectRightTime checks the time that each node reports in its status and in the Date header, which clients use to
// correct their own clocks.
func (c *trio) expectRightTime(nodes ...*fault.Node) {
	c.t.Helper()
	client := &http.Client{Transport: c.Transport()}
	for _, n := range nodes {
		before := time.Now()
		s := c.status(n)
		c.expectNow(s.Node+": cluster time", time.UnixMilli(s.Time.Cluster), before, clockSlack())
		before = time.Now()
		response, err := client.Get(n.Endpoint() + "/health")
		if err != nil {
			c.t.Fatal(err)
		}
		response.Body.Close()
		date, err := http.ParseTime(response.Header.Get("Date"))
		if err != nil {
			c.t.Fatal(err)
		}
		c.expectNow(s.Node+": the Date header", date, before, time.Second+clockSlack()) // the header has a resolution of one second
	}
}

// expectNow checks that got lies between before and now, give or take slack.
func (c *trio) expectNow(what string, got, before time.Time, slack time.Duration) {
	c.t.Helper()
	if early, late := time.Until(got), before.Sub(got); early > slack || late > slack {
		c.t.Errorf("%s is wrong: %v ahead of now, %v behind the request", what, early, late)
	}
}

// One node's wall clock, the leader's or a follower's, is off by an hour, and then the leader is killed. No visibility
// timeout or delay may expire early, or more than a second later than the leaderless period explains.
func TestClusterWithOneWrongClock(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	rounds := 1
	if testenv.Long() {
		rounds = 10
	}
	c := startTrio(t)
	probed := createQueue(t, c.client(c.leader()), "probed", "30")
	load := c.drive(timeout)
	for range rounds {
		for _, by := range []time.Duration{time.Hour, -time.Hour} {
			for _, leads := range []bool{true, false} {
				c.skewAndKill(probed, by, leads)
			}
		}
	}
	load.judge(tolerance(3*time.Second, 10*time.Second))
	expectNoErrors(t, c.recorder.Operations())
	for _, o := range c.recorder.Operations() {
		for _, m := range o.Messages {
			if ago := time.Since(time.UnixMilli(m.SentAt)); ago < -clockSlack() || ago > time.Hour/2 {
				t.Fatalf("a message was sent %v ago by its timestamp", ago)
			}
		}
	}
}

// skewAndKill skews the clock of the leader (if leads) or a follower, then kills and restarts the leader.
func (c *trio) skewAndKill(probed workload.Queue, by time.Duration, leads bool) {
	c.t.Helper()
	leader := c.leader()
	wrong := leader
	if !leads {
		wrong = c.Others(leader)[rand.IntN(2)]
	}
	if err := wrong.SkewClock(by); errors.Is(err, fault.ErrUnavailable) {
		c.t.Skip(err)
	} else if err != nil {
		c.t.Fatal(err)
	}
	c.recorder.Fault(fmt.Sprint("skew clock by ", by))
	time.Sleep(1500 * time.Millisecond) // let the load run
	s := c.status(wrong)
	if off := time.Duration(s.Time.WallOffset)*time.Millisecond - by; off.Abs() > clockSlack() {
		c.t.Fatalf("the node's clock is off by %d ms, want %v: nothing was tested", s.Time.WallOffset, by)
	}
	c.expectRightTime(c.Nodes()...)
	c.outage(probed, c.Others(leader), func() { c.kill(leader) })
	c.expectRightTime(c.Others(leader)...)
	c.restart(leader)
	c.expectRightTime(c.Nodes()...)
	if err := wrong.SkewClock(0); err != nil {
		c.t.Fatal(err)
	}
}
