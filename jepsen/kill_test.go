package jepsen_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/workload"
)

// killPlan says how often and how fast brokers are killed.
type killPlan struct {
	kills    int           // number of kills or other injected faults
	low      time.Duration // minimum time under load between two kills
	high     time.Duration // maximum time under load between two kills
	minSent  int           // minimum number of acknowledged sends for a meaningful run
	snapshot string        // value of --test-snapshot-entries
}

func planKills(t *testing.T) killPlan {
	switch {
	case testenv.Long():
		return killPlan{kills: 100, low: 300 * time.Millisecond, high: 6 * time.Second, minSent: 10_000, snapshot: "5000"}
	case shortened(t):
		return killPlan{kills: 6, low: 500 * time.Millisecond, high: 2 * time.Second, minSent: 200, snapshot: "500"}
	}
	return killPlan{kills: 30, low: 300 * time.Millisecond, high: 2500 * time.Millisecond, minSent: 3000, snapshot: "2000"}
}

// nodeStorm is a storm (load with fault injection) against a single node.
type nodeStorm struct {
	*storm
	node    *fault.Node
	plan    killPlan
	slowest time.Duration // longest startup time so far
}

func newNodeStorm(t *testing.T, node *fault.Node, plan killPlan) *nodeStorm {
	t.Helper()
	return &nodeStorm{storm: newStorm(t), node: node, plan: plan}
}

// clients returns the standard producers and consumers, connected to the node.
func (s *nodeStorm) clients() workload.Standard { return s.storm.clients(s.node.Endpoint(), nil) }

// blow runs load against the node while strike repeatedly takes it down and restarts it. It then drains the queues, and
// checks the history against the delivery guarantees.
func (s *nodeStorm) blow(load loader, strike func(), demands demands) {
	s.t.Helper()
	s.start(load)
	s.strikes(s.plan, strike, demands)
	s.stop()
	// One more restart settles the requests that got no response.
	kill(s.t, s.node, s.recorder)
	restart(s.t, s.node)
	expect(s.t, demands(s.judge(), s.plan))
}

// A node that is killed repeatedly under load, at random moments and sometimes during startup, keeps all the guarantees
// of standard queues.
func TestKill(t *testing.T) {
	shareMachine(t)
	plan := planKills(t)
	s := newNodeStorm(t, startNode(t, "--test-mode", "--test-snapshot-entries", plan.snapshot), plan)
	s.blow(s.standard(s.clients()), s.kill, standardDemands)
	t.Logf("slowest start %v", s.slowest)
}

// kill kills and restarts the node. One time in five, it also kills the node during startup if that is slow enough.
func (s *nodeStorm) kill() {
	s.t.Helper()
	kill(s.t, s.node, s.recorder)
	if s.random.IntN(5) == 0 && startInterrupted(s.t, s.node, time.Duration(s.random.Int64N(int64(600*time.Millisecond)))) {
		return
	}
	s.slowest = max(s.slowest, restart(s.t, s.node))
}

// startInterrupted starts the node, and kills it if it is not ready after the given time. It reports whether the node
// became ready.
func startInterrupted(t testing.TB, node *fault.Node, after time.Duration) bool {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), after)
	defer cancel()
	err := node.Restart(ctx)
	if err != nil && !errors.Is(err, fault.ErrNotReady) {
		t.Fatal(err)
	}
	return err == nil
}

// standardDemands returns the coverage that a run needs in order to exercise the guarantees of standard queues.
func standardDemands(c checker.Coverage, plan killPlan) []demand {
	return []demand{
		{"kills", c.Faults, plan.kills},
		{"acknowledged sends", c.Sent, plan.minSent},
		{"redeliveries", c.Redeliveries, plan.kills},
		{"deletes", c.Deletes, plan.minSent / 2},
		{"deletes by superseded handles", c.Superseded, plan.kills / 30}, // rare: a short run may have none
		{"handles used after a kill", c.AcrossFaults, plan.kills},
		{"leases over a kill", c.LeasesAcross, plan.kills / 2},
		{"delays over a kill", c.DelaysAcross, plan.kills / 2},
		{"unknown outcomes", c.Unknown, plan.kills / 2},
		{"empty receives", c.EmptyReceives, plan.kills},
	}
}
