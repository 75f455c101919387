package jepsen_test

import (
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/checker"
)

// dedupWindow is how long the nodes remember a deduplication ID. It is short enough for many IDs to be reused after
// they expire, but longer than a node takes to start on a busy machine.
const dedupWindow = 5 * time.Second

// A node that is killed under load keeps the FIFO guarantees: ordering and locking within each message group,
// deduplication within the window but not beyond it, and sequence numbers.
func TestKillFIFO(t *testing.T) {
	requireAll(t)
	plan := killPlan{kills: 3, low: 2 * time.Second, high: 4 * time.Second, minSent: 400, snapshot: "300"}
	if shortened(t) {
		plan.minSent = 50
	}
	if testenv.Long() {
		plan = killPlan{kills: 20, low: 300 * time.Millisecond, high: 8 * time.Second, minSent: 4000, snapshot: "1500"}
	}
	node := startNode(t, "--test-mode", "--test-snapshot-entries", plan.snapshot, "--test-dedup-window", dedupWindow.String())
	s := newNodeStorm(t, node, plan)
	s.blow(s.ordered(s.clients(), dedupWindow), s.kill, fifoDemands)
}

// fifoDemands returns the coverage that a run needs in order to exercise the FIFO guarantees.
func fifoDemands(c checker.Coverage, plan killPlan) []demand {
	return []demand{
		{"kills", c.Faults, plan.kills},
		{"acknowledged sends", c.Sent, plan.minSent},
		{"hand-outs within a group", c.InOrder, plan.minSent / 2},
		{"redeliveries", c.Redeliveries, plan.kills},
		{"leases over a kill", c.LeasesAcross, plan.kills / 2},
		{"repeated sends", c.Repeats, plan.minSent / 20},
		{"repeated sends after a kill", c.RepeatAcross, plan.kills},
		{"repeated sends after one without an answer", c.Retried, plan.kills / 6},
		{"handles used after a kill", c.AcrossFaults, plan.kills},
		{"ids used anew after their window", c.Renewals, plan.kills},
		{"deletes", c.Deletes, plan.minSent / 4},
	}
}
