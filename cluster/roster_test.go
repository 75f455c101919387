package cluster

import (
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"holdfast.internal/raftfsm"
)

func TestOnlyVotersCount(t *testing.T) {
	m, _ := fakeMembers()
	servers := []raft.Server{{ID: "n1/a"}, {ID: "n2/a"}, {ID: "n3/a", Suffrage: raft.Nonvoter}}
	var clocks []string
	m.follow(func() []raft.Server { return servers }, func(others []string) { clocks = others })
	m.record(pong{Name: "n3", RaftID: "n3/a", LowDisk: true}, 0)
	expect := func(when string, want bool) {
		t.Helper()
		l := newLease(m.elapsed, m.hasMajority)
		l.follows("n3", 0)
		_, confirmed := newConfirmations(m.hasMajority).check(1, 1, "n3")
		_, succeeds := m.successor()
		for what, got := range map[string]bool{
			"lease": l.holds(), "read": confirmed, "successor": succeeds, "disk": m.lowDisk(diskState{low: true}, diskState.isLow), "clock": slices.Contains(clocks, "n3"),
		} {
			if got != want {
				t.Errorf("%s, n3 counts for the %s: got %v", when, what, got)
			}
		}
	}
	expect("without a vote", false)
	servers = []raft.Server{{ID: "n1/a"}, {ID: "n2/a"}, {ID: "n3/a"}}
	expect("with a vote", true)
	servers = servers[:2]
	expect("removed", false)
	if m.isUp("n3") {
		t.Error("the next member of that name would be up before it has answered")
	}
}

func TestMemberThatFallsBehindGetsNoVote(t *testing.T) {
	m, _ := fakeMembers()
	n := &Node{members: m, group: &group{groupConfig: groupConfig{machine: raftfsm.NewShadow()}}}
	joiner := rosterOf([]raft.Server{{ID: "n2/a", Suffrage: raft.Nonvoter}})
	for _, step := range []struct {
		leader, member uint64
		ready, want    bool
	}{{100, 90, true, false}, {200, 99, true, false}, {300, 200, false, false}, {400, 300, true, true}} {
		m.record(pong{Name: "n2", Applied: step.member, Ready: step.ready}, step.leader)
		if s, _ := n.dueChange(joiner); s.votes != step.want {
			t.Errorf("%+v: got %v", step, s.votes)
		}
	}
}
