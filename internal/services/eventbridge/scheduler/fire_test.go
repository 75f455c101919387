package scheduler

import (
	"slices"
	"testing"
	"time"

	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
)

func TestEarliestTimeExcludesOccurrencesThatAreDone(t *testing.T) {
	const hour, day clustertime.Time = 3_600_000, 24 * 3_600_000
	m := newMachine(t)
	m.expect(raftfsm.SetVersion{Version: 6}, "")
	start, c := m.Now, creation(keyIn(DefaultGroup, "s"))
	want := func(earliest, due clustertime.Time) {
		t.Helper()
		snapshot, err := m.Snapshot()
		testenv.Must(t, err)
		for _, replica := range []*machine{m, m.restored(snapshot)} {
			if got := slices.Collect(replica.state().DueTimers(start + 10*day))[0]; got.Earliest != start+earliest || got.Due != start+due {
				t.Fatalf("got %d to %d, want %d to %d", got.Earliest-start, got.Due-start, earliest, due)
			}
		}
	}
	fire := func(at clustertime.Time, action timer.Action, next clustertime.Time, missed uint64) {
		t.Helper()
		m.Now = start + at
		c, payloads := m.dueFirings(action, start+next)
		c.Firings[0].Missed = missed
		m.expect(c, "", payloads...)
	}

	c.First = start + hour
	update := m.create(c)
	want(0, hour)
	fire(hour+5, timer.Deliver, hour+day, 0)
	want(hour+day/2, hour+day)
	m.pass(23 * time.Hour)
	m.expect(update, "")
	want(hour+day/2, hour+day)
	fire(hour+day, timer.Reschedule, 2*hour+day, 0)
	fire(2*hour+day, timer.Throttled, 0, 0)
	m.wantResult(c.Key, Throttled)
	want(hour+day/2, 2*hour+day)
	fire(4*day, timer.Deliver, 2*hour+4*day, 2)
	want(hour+4*day, 2*hour+4*day)
}

func TestThrottledFiringNeedsItsStateVersion(t *testing.T) {
	m := newMachine(t)
	m.create(creation(keyIn(DefaultGroup, "s")))
	c, _ := m.dueFirings(timer.Throttled, 0)
	if got := describe(c).Since; got != 6 {
		t.Errorf("got state version %d, want 6", got)
	}
}
