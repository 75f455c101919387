package raftfsm

import (
	"fmt"
	"slices"
	"testing"
)

// callLog is an Observer that records each call and the applied index at the time of the call.
type callLog struct {
	machine *Machine
	calls   []string
}

func (l *callLog) Emitted(v View, events []any) {
	l.calls = append(l.calls, fmt.Sprintf("%v in %d at %d, applied %d", events, v.Applied(), v.Now()-testStart, l.machine.AppliedIndex()))
}

func (l *callLog) Restored(v View) {
	l.calls = append(l.calls, fmt.Sprintf("snapshot of %d at %d", v.Applied(), v.Now()-testStart))
}

func TestObserverSeesTheEventsOfEachSuccessfulCommandOnce(t *testing.T) {
	m, origin := timerMachine(t, StateVersion), Origin{Session: 7, Number: 1}
	log := &callLog{machine: m.Machine}
	m.Observe(log)
	m.must(OpenSession{Session: 7})
	m.now += 5
	m.setTimer(origin, setTimer{Name: "q"})
	m.setTimer(origin, setTimer{Name: "q"}) // a retry
	m.setTimer(Origin{}, setTimer{Name: "fails"})
	if err := restore(m.Machine, snapshotOf(t, m.Machine)); err != nil {
		t.Fatal(err)
	}
	if want := []string{"[q] in 4 at 5, applied 3", "snapshot of 6 at 5"}; !slices.Equal(log.calls, want) {
		t.Errorf("got %q, want %q", log.calls, want)
	}
}
