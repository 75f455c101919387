package jepsen_test

import (
	"slices"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
)

// startSites starts three voters, and prepares count nodes at a second site that is the given round trip away.
func startSites(t *testing.T, count int, roundTrip time.Duration, encrypted bool, flags ...string) (c *trio, near, far []*fault.Node) {
	t.Helper()
	proxy := fault.NewProxy(1)
	t.Cleanup(proxy.Close)
	c = newTrio(t, fault.ClusterOptions{Proxy: proxy, Flags: flags})
	near = c.Nodes()
	both, far, err := c.WithSite(t.Context(), count, nil, nil)
	testenv.Must(t, err)
	t.Cleanup(func() {
		testenv.Must(t, both.Kill())
		for _, n := range far {
			if output := n.Output(); t.Failed() {
				t.Logf("output of %s ends:\n%s", both.Name(n), output[max(0, len(output)-4096):])
			}
		}
	})
	if encrypted {
		for _, n := range both.Nodes() {
			n.SetEncrypted()
		}
	}
	c.start()
	awaitTrue(t, "the newest state version", func() bool {
		return !slices.ContainsFunc(near, func(n *fault.Node) bool { s := c.status(n); return s.Format.Current < s.Format.Max })
	})
	both.SetSiteLink(fault.Link{Delay: roundTrip / 2})
	c.Cluster = both
	return c, near, far
}

// Clients use all ready nodes of both sites while the cluster moves to the second site and back.
func TestClusterMovesToAnotherSiteAndBack(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	rounds, roundTrip := 1, 10*time.Millisecond
	if testenv.Long() {
		rounds, roundTrip = 5, 80*time.Millisecond
	}
	c, near, far := startSites(t, 3, roundTrip, false, rollFlags...)
	id := c.status(near[0]).ClusterID
	backlog := createQueue(t, c.unrecorded(near[0]), "backlog", "300")
	bodies := fill(t, c.unrecorded(near[0]), backlog, 20)
	launchAs(t, binary, far...) // start them now, because the balancer needs their ports
	load := c.drive(timeout)
	for range rounds {
		c.moveSite(near, far)
		c.moveSite(far, near)
	}
	load.stop()
	expectSteadySends(t, c.recorder.Operations(), c.recorder.Now())
	expectNoErrors(t, c.recorder.Operations())

	killAll(t, near...) // settles the requests in progress
	c.recorder.Fault("kill all")
	startAs(t, binary, near...)
	load.options.Slack = tolerance(3*time.Second, 10*time.Second)
	load.storm.judge()
	if got := c.status(near[0]).ClusterID; got != id {
		t.Errorf("got the cluster ID %s, want still %s", got, id)
	}
	expectAll(t, c.unrecorded(near[0]), backlog, bodies)
	awaitEqualStates(t, near...)
}

// moveSite replaces the voters in from with the nodes in to, and waits until those acknowledge sends on their own.
func (c *trio) moveSite(from, to []*fault.Node) {
	c.t.Helper()
	for _, n := range to {
		c.change("add standby", c.AddStandby, n, from[0])
	}
	for _, n := range to {
		if m := c.member(from[0], n); !m.Standby || m.Suffrage != "nonvoter" {
			c.t.Fatalf("got %+v, want a standby", m)
		}
		c.change("promote", c.Promote, n, from[0])
	}
	for _, n := range from {
		c.change("remove", c.Remove, n, to[0])
	}
	c.awaitVoters(to...)
	moved := c.recorder.Now()
	awaitTrue(c.t, "a send at the new site", func() bool {
		return slices.ContainsFunc(c.recorder.Operations(), func(o history.Operation) bool {
			return o.Kind == history.Send && o.Outcome == history.OK && o.Call > moved
		})
	})
}
