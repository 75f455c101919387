package jepsen_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
)

// Under load, each node in turn is removed and re-added, then each is replaced, then each is moved. Every kind of
// change therefore also affects the leader.
func TestClusterChangesMembers(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	rounds := 1
	if testenv.Long() {
		rounds = 10
	}
	c := startTrio(t, rollFlags...)
	load := c.drive(timeout)
	for range rounds {
		for _, change := range []func(n, via *fault.Node){c.removeAndAdd, c.replace, c.move} {
			for _, n := range c.Nodes() {
				change(n, c.Others(n)[load.random.IntN(2)])
				c.expectSameState()
			}
		}
	}
	expectSteadySends(t, c.recorder.Operations(), c.recorder.Now())
	load.judge(tolerance(3*time.Second, 10*time.Second))
	expectNoErrors(t, c.recorder.Operations())
	awaitEqualStates(t, c.Nodes()...)
}

// removeAndAdd removes n through the leader, even if n is the leader, and adds n again through via.
func (c *trio) removeAndAdd(n, via *fault.Node) {
	c.t.Helper()
	c.change("remove", c.Remove, n, c.leader())
	c.awaitVoters(c.Others(n)...)
	c.change("add", c.Add, n, via)
	c.awaitVoters(c.Nodes()...)
}

func (c *trio) replace(n, via *fault.Node) {
	c.t.Helper()
	before := c.member(via, n)
	c.change("replace", c.Replace, n, via)
	c.awaitVoters(c.Nodes()...)
	if after := c.member(via, n); after.ID == before.ID {
		c.t.Fatalf("replace: got %+v, want a new id", after)
	}
}

func (c *trio) move(n, via *fault.Node) {
	c.t.Helper()
	before := c.member(via, n)
	c.kill(n)
	c.change("move", c.Move, n, via)
	c.awaitVoters(c.Nodes()...)
	if after := c.member(via, n); after.ID != before.ID || after.Peer == before.Peer {
		c.t.Fatalf("move: got %+v, want %+v at another address", after, before)
	}
}

// A single node grows to three under load. Then the original node and another are removed, and the remaining node must
// have all the original's data.
func TestClusterGrowsAndShrinks(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	timers := newTimers(t)
	c := newTrio(t, fault.ClusterOptions{Flags: rollFlags})
	first, second, last := c.Nodes()[0], c.Nodes()[1], c.Nodes()[2]
	c.SetAlone(first)
	restart(t, first)
	timers.start(first)
	expectNoDrain(t, first, "fewer than three voters")
	stop(t, first)
	c.SetMember(first)
	restart(t, first)

	launchAs(t, binary, second, last) // start them now, because the balancer needs their ports
	load := c.newStorm()
	clients := load.storm.clients("http://cluster", c.balancedOver(1))
	clients.Timeout = timeout
	load.start(load.standard(clients))
	c.change("add", c.Add, second, first)
	c.change("add", c.Add, last, second)
	c.awaitVoters(c.Nodes()...)
	grown := lastApplied(t, first)
	awaitTrue(t, "load on three nodes", func() bool { return lastApplied(t, last) > grown+200 })
	c.change("remove", c.Remove, first, last)
	c.change("remove", c.Remove, second, second)
	c.awaitVoters(last)
	load.stop()
	expectUndisturbed(t, c.recorder.Operations())

	c.kill(last)
	c.SetAlone(last)
	restart(t, last)
	timers.expectRunning(last)
	load.options.Slack = tolerance(time.Second, 10*time.Second)
	load.storm.judge()
}

// change performs a membership change and records it in the history.
func (c *trio) change(what string, do func(ctx context.Context, n, via *fault.Node) error, n, via *fault.Node) {
	c.t.Helper()
	c.recorder.Fault(what + " " + c.Name(n))
	testenv.Must(c.t, do(c.within(2*time.Minute), n, via))
}

// awaitVoters waits until each node lists exactly these nodes as members, all voters with their current addresses.
func (c *trio) awaitVoters(nodes ...*fault.Node) {
	c.t.Helper()
	for _, witness := range nodes {
		awaitTrue(c.t, "the new members on "+c.Name(witness), func() bool {
			return slices.EqualFunc(c.status(witness).Members, nodes, func(m fault.Member, n *fault.Node) bool {
				own := c.member(n, n)
				return m.Up && m.Suffrage == "voter" && m.ID == own.ID && m.Peer == own.Peer
			})
		})
	}
}

// expectSteadySends fails the test if, before end, the gap between acknowledged sends ever exceeded the client timeout,
// which indicates a loss of quorum.
func expectSteadySends(t *testing.T, operations []history.Operation, end time.Duration) {
	t.Helper()
	times := []time.Duration{0, end}
	for _, o := range operations {
		if o.Kind == history.Send && o.Outcome == history.OK {
			times = append(times, o.Return)
		}
	}
	slices.Sort(times)
	var longest time.Duration
	for i, at := range times[1:] {
		longest = max(longest, at-times[i])
	}
	t.Logf("the longest time without an acknowledged send was %v", longest)
	if longest > timeout {
		t.Errorf("no send was acknowledged for %v, want less than %v", longest, timeout)
	}
}
