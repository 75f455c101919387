package jepsen_test

import (
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// death selects the nodes of a cluster that are stopped together, and how.
type death struct {
	nodes  func(leader, a, b *fault.Node) []*fault.Node
	gently bool // stop with SIGTERM, so that a leader transfers leadership
}

var deaths = []death{
	{nodes: func(leader, _, _ *fault.Node) []*fault.Node { return []*fault.Node{leader} }},
	{nodes: func(leader, _, _ *fault.Node) []*fault.Node { return []*fault.Node{leader} }, gently: true},
	{nodes: func(_, a, _ *fault.Node) []*fault.Node { return []*fault.Node{a} }},
	{nodes: func(_, a, b *fault.Node) []*fault.Node { return []*fault.Node{a, b} }},
	{nodes: func(leader, a, _ *fault.Node) []*fault.Node { return []*fault.Node{a, leader} }},
	{nodes: func(leader, a, b *fault.Node) []*fault.Node { return []*fault.Node{leader, a, b} }},
}

// die returns a fault function. Each call stops nodes as in the next entry of deaths, in shuffled order, and restarts
// them shortly afterwards. It waits until all nodes are ready, but not until they have caught up.
func (s *clusterStorm) die() func() {
	var turns []int
	return func() {
		s.t.Helper()
		if len(turns) == 0 {
			turns = s.random.Perm(len(deaths))
		}
		d := deaths[turns[0]]
		turns = turns[1:]
		leader := s.c.leader()
		others := s.c.Others(leader)
		a := s.random.IntN(2)
		for _, n := range d.nodes(leader, others[a], others[1-a]) {
			if d.gently {
				stop(s.t, n)
				s.recorder.Fault("stop")
			} else {
				s.c.kill(n)
			}
		}
		time.Sleep(time.Duration(s.random.Int64N(int64(300 * time.Millisecond)))) // downtime
		s.c.start()
	}
}

// Under load, one, two or all nodes are killed, or the leader transfers leadership. Clients switch nodes on every call,
// so a message received on one node is extended and deleted on others. All FIFO guarantees must hold.
func TestClusterKillFIFO(t *testing.T) {
	requireAll(t)
	plan := killPlan{kills: len(deaths), low: 300 * time.Millisecond, high: 1200 * time.Millisecond, minSent: 300, snapshot: "300"}
	switch {
	case testenv.Long():
		plan = killPlan{kills: 60, low: 300 * time.Millisecond, high: 6 * time.Second, minSent: 4000, snapshot: "1500"}
	case shortened(t):
		plan.kills, plan.minSent = 2, 50
	}
	c := startTrio(t, "--test-mode", "--test-snapshot-entries", plan.snapshot, "--test-dedup-window", dedupWindow.String())
	s := c.newStorm()
	s.start(s.ordered(s.clients(timeout), dedupWindow))
	s.strikes(plan, s.die(), fifoDemands)
	expect(t, fifoDemands(s.judge(tolerance(3*time.Second, 10*time.Second)), plan))
}
