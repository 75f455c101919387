package jepsen_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// A binary with the next state version replaces the current binary node by node, under load. Rollback stays possible
// until all members run the new binary and no version limit is set.
func TestClusterRollingUpgrade(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	newer, present := nextVersionBinary(t), presentVersion(t)
	timers := newTimers(t)
	c := startTrio(t, rollFlags...)
	first, half := c.Nodes()[0], c.Nodes()[:2]
	timers.start(first)
	load := c.drive(timeout)

	c.limitVersion(present)
	c.roll(newer, c.Nodes()...)
	c.expectVersionStays(present)
	c.roll(binary, half...)
	c.limitVersion(0)
	c.roll(newer, half[1])
	c.expectVersionStays(present)
	if a := resetTally(t, half[1]); !strings.Contains(a.Body, "needs a newer state version") || tally(t, half[1]) != 0 {
		t.Errorf("before their version: the new kind got %v, the new apply has counted %d", a, tally(t, half[1]))
	}
	c.roll(newer, first)
	awaitTrue(t, "the next version", func() bool { return c.hasVersion(present + 1) })
	timers.expectRunning(first)
	awaitTrue(t, "load in the next version", func() bool { return tally(t, first) > 100 })
	counted := lastApplied(t, first)
	awaitTrue(t, "snapshots with the new field", func() bool { return haveSnapshots(t, counted, c.Nodes()...) })
	load.judge(tolerance(time.Second, 10*time.Second))
	expectUndisturbed(t, c.recorder.Operations())
	awaitEqualStates(t, c.Nodes()...)
	if before, a := tally(t, first), resetTally(t, half[1]); before <= 100 || a.Status != http.StatusOK {
		t.Fatalf("after a restart of all: the new field is %d, the new kind got %v", before, a)
	}
	awaitTrue(t, "the new kind on another node", func() bool { return tally(t, first) == 0 })

	c.kill(first)
	expectTooOld(t, first, present+1)
	startAs(t, newer, first)
	awaitEqualStates(t, c.Nodes()...)
}

// The current binary replaces each earlier release node by node, under load. While the state version is pinned, a node
// can be rolled back to the release.
func TestClusterRollsFromRelease(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	releases := map[string]int{version2Release: 2, version5Release: 5} // the oldest release that supports rolling upgrades, and the newest
	if testenv.Long() {
		releases[version3Release], releases[version4Release] = 3, 4
	}
	for commit, version := range releases {
		t.Run(commit, func(t *testing.T) { rollFromRelease(t, commit, version) })
	}
}

func rollFromRelease(t *testing.T, commit string, version int) {
	shareMachine(t)
	released := releasedBinary(t, commit)
	timers := newTimers(t)
	c := startTrioWith(t, fault.ClusterOptions{Binary: released, Flags: rollFlags})
	leader := c.leader()
	timers.start(leader)
	load := c.drive(timeout)
	upgrade := func(nodes ...*fault.Node) {
		for _, n := range nodes {
			if commit == version2Release {
				expectNoDrain(t, n, "a release without drain")
			}
			c.recorder.Fault("stop")
			stop(t, n)
			startAs(t, binary, n)
		}
	}

	c.limitVersion(version)
	upgrade(append(c.Others(leader), leader)...)
	c.roll(released, leader)
	c.limitVersion(0)
	c.expectVersionStays(version)
	upgrade(leader)
	awaitTrue(t, "the present version", func() bool { return c.hasVersion(presentVersion(t)) })
	timers.expectRunning(leader)
	load.judge(tolerance(time.Second, 10*time.Second))
	expectUndisturbed(t, c.recorder.Operations())
	awaitEqualStates(t, c.Nodes()...)
}

func (c *trio) limitVersion(limit int) {
	c.t.Helper()
	if code, said := command(c.t, c.leader(), "settings", "set", "state-version-limit", strconv.Itoa(limit)); code != 0 {
		c.t.Fatal(said)
	}
}

// hasVersion reports whether the given state version is active on all nodes.
func (c *trio) hasVersion(version int) bool {
	c.t.Helper()
	return !slices.ContainsFunc(c.Nodes(), func(n *fault.Node) bool {
		_, said := command(c.t, n, "settings", "get", "state-version", "--stale")
		return strings.TrimSpace(said) != strconv.Itoa(version)
	})
}

// expectVersionStays gives the leader a chance to raise the state version, and checks that it does not.
func (c *trio) expectVersionStays(version int) {
	c.t.Helper()
	leader := c.leader()
	c.awaitHeard(leader, c.Others(leader)...)
	time.Sleep(time.Second) // let the load run
	if !c.hasVersion(version) {
		c.t.Fatalf("the state version is not %d any more", version)
	}
}

// expectTooOld starts the current binary on a data directory with a later state version. The node exits if it detects
// the mismatch itself, and waits if its peers report the mismatch first.
func expectTooOld(t *testing.T, n *fault.Node, version int) {
	t.Helper()
	n.SetBinary(binary)
	if err := n.Launch(t.Context()); !errors.Is(err, fault.ErrEnded) {
		testenv.Must(t, err)
	}
	words := fmt.Sprintf("state version %d", version)
	awaitTrue(t, "the refusal of the older program", func() bool {
		s, err := n.Status(t.Context())
		return !n.Running() || err == nil && !s.Ready && strings.Contains(fmt.Sprint(s.Reasons), "the cluster is at "+words)
	})
	if !n.Running() {
		expectExit(t, n, 7, time.Minute)
		awaitSaid(t, n, words)
	}
	testenv.Must(t, n.Kill())
}
