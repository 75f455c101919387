package scheduler

import (
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// recoveringMachine returns a machine that recovers from panics in a service, as a real node does.
func recoveringMachine(t *testing.T, bodies raftfsm.Bodies) *machine {
	t.Helper()
	m := emptyMachine(t, wal.NewBodies())
	m.Machine = m.Services().NewMachine(bodies, nil)
	return m.bootstrap()
}

func TestScheduleThatPanicsIsDisabledAndOthersFireOnce(t *testing.T) {
	m := recoveringMachine(t, wal.NewBodies())
	m.fill("g", 3)
	damaged, planted := keyIn("g", "00001"), false
	g := m.state().lookupGroup(damaged.Group)
	schedules := sorted.New(func(a, b *schedule) int {
		if planted && b.name() == damaged.Name {
			planted = false
			panic("planted")
		}
		return strings.Compare(a.name(), b.name())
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

// panickingBodies panics when asked to store a body that contains "poison".
type panickingBodies struct{ raftfsm.Bodies }

func (b panickingBodies) Append(number uint64, record []byte) {
	if _, err := ParseDetails(record); err != nil && strings.Contains(string(record), "poison") {
		panic("planted")
	}
	b.Bodies.Append(number, record)
}

// A panic in package sns drops the whole group's pending deliveries, so the firing must not be retried.
func TestDeliveryThatPanicsIsNotRetried(t *testing.T) {
	m := recoveringMachine(t, panickingBodies{wal.NewBodies()})
	poison, healthy := m.create(creation(keyIn(DefaultGroup, "poison"))).Key, m.create(functionCreation(keyIn(DefaultGroup, "healthy"))).Key
	for range 2 {
		m.fireDue(clustertime.Never)
		m.pass(time.Minute)
	}
	m.wantResult(poison, Panicked)
	if got := m.jobs(healthy); len(got) != 1 {
		t.Errorf("got %d pending deliveries of the other schedule, want 1", len(got))
	}
	m.wantDue(poison, clustertime.Never)
}

func TestDeletionOfADamagedGroupEnds(t *testing.T) {
	m := recoveringMachine(t, wal.NewBodies())
	m.fill("kept", 1)
	key := m.fill("g", deletionsPerEntry+5)
	m.expect(DeleteGroup{GroupKey: key}, "")
	m.state().lookupGroup(key).schedules = sorted.List[*schedule]{}
	m.expect(raftfsm.Tick{}, Internal)
	m.expect(raftfsm.Tick{}, "")
	m.expect(CreateGroup{GroupKey: key}, "")
	m.checkIndexes()
}
