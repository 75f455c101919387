package scheduler

import (
	"strings"
	"testing"

	"holdfast.internal/internal/sorted"
	"holdfast.internal/internal/timer"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// recoveringMachine isolates panics, as a node does.
func recoveringMachine(t *testing.T) *machine {
	t.Helper()
	m := emptyMachine(t, wal.NewBodies())
	m.Machine = m.Services().NewMachine(wal.NewBodies(), nil)
	return m.bootstrap()
}

func TestScheduleThatPanicsIsDisabledAndOthersFireOnce(t *testing.T) {
	m := recoveringMachine(t)
	m.fill("g", 3)
	damaged, planted := keyIn("g", "00001"), false
	g := m.state().lookupGroup(damaged.Group)
	schedules := sorted.New(func(a, b *schedule) int {
		if planted && b.name == damaged.Name {
			planted = false
			panic("planted")
		}
		return strings.Compare(a.name, b.name)
	})
	for sc := range g.schedules.All {
		schedules.Set(sc)
	}
	g.schedules, planted = schedules, true

	c, payloads := m.dueFirings(timer.Deliver, clustertime.Never)
	m.expect(c, Internal, payloads...)
	m.expect(c, "", payloads...)
	m.wantResult(damaged, Panicked)
	m.wantDue(damaged, clustertime.Never)
	m.wantMessages(2)
	m.checkIndexes()
}

func TestDeletionOfADamagedGroupEnds(t *testing.T) {
	m := recoveringMachine(t)
	m.fill("kept", 1)
	key := m.fill("g", deletionsPerEntry+5)
	m.expect(DeleteGroup{GroupKey: key}, "")
	m.state().lookupGroup(key).schedules = sorted.List[*schedule]{}
	m.expect(raftfsm.Pulse{}, Internal)
	m.expect(raftfsm.Pulse{}, "")
	m.expect(CreateGroup{GroupKey: key}, "")
	m.checkIndexes()
}
