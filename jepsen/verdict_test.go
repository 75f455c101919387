package jepsen

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/nemesis"
	"holdfast.internal/jepsen/report"
)

func TestVerdict(t *testing.T) {
	ask := func(counter string, n int) func(*record) {
		return func(r *record) { r.Minima = []checker.Minimum{{Counter: counter, Count: n, Faults: true}} }
	}
	for _, test := range []struct {
		name   string
		change func(*record)
		want   report.Verdict
	}{
		{"enough leader changes", ask(leaderChanges, 1), report.Valid},
		{"too few leader changes", ask(leaderChanges, 2), report.Unknown},
		{"fault injected", ask(faultCounter("kill"), 1), report.Valid},
		{"fault not injected", ask(faultCounter("cut"), 1), report.Unknown},
		{"no faults wanted", func(r *record) { ask(leaderChanges, 2)(r); r.Config.NoFaults = true }, report.Valid},
		{"not drained", func(r *record) { r.Checks.Drained = false }, report.Unknown},
		{"doubt", func(r *record) { r.Doubts = []string{"interrupted"} }, report.Unknown},
		{"failure", func(r *record) { r.Failures = []string{"disk full"} }, report.Error},
		{"violation and failure", func(r *record) {
			r.Failures, r.Witnessed = []string{"disk full"}, make([]checker.Violation, 1)
		}, report.Violation},
	} {
		r := record{Injected: map[string]int{"kill": 1}, Checks: checker.Options{Drained: true, Samples: []history.Sample{
			{Node: "n1", Role: history.Leader, Term: 2},
			{Node: "n2", Role: "candidate", Term: 3},
			{Node: "n2", Role: history.Leader, Term: 4},
			{Node: "n1", Role: history.Leader, Term: 2}, // n1 has not learned of the new term yet
		}}}
		test.change(&r)
		if got := r.judge(nil).Report; got.Verdict != test.want {
			t.Errorf("%s: got %s %q, want %s", test.name, got.Verdict, got.Reasons, test.want)
		}
	}
}

func TestViolationsThatOnlyTheNemesisSees(t *testing.T) {
	for cause, want := range map[error][]string{
		nemesis.ErrNoCommit:   {"P18-recovery"},
		nemesis.ErrNotRefused: {"P19-agreement"},
		nemesis.ErrBadRestore: {"P23-restore"},
		nemesis.ErrNoRecovery: nil,
	} {
		r := &run{recorder: history.NewRecorder(io.Discard), samples: &samples{}}
		err := r.witness(fmt.Errorf("fault: %w", cause))
		got := checker.Report{Violations: r.judgeSoFar().Violations}.Broken()
		if !slices.Equal(got, want) || errors.Is(err, errViolation) != (want != nil) {
			t.Errorf("%v: got %v and the error %v, want %v", cause, got, err, want)
		}
	}
}

func TestCallUnderWayIsNoUnknownOutcome(t *testing.T) {
	r := &run{recorder: history.NewRecorder(io.Discard), samples: &samples{}}
	o := r.recorder.Invoke(history.Operation{Kind: history.Send, Queue: "q"})[0]
	if got := r.judgeSoFar().Unknown; got != 0 {
		t.Errorf("under way: got %d, want 0", got)
	}
	o.Error = "connection reset"
	r.recorder.Complete(o)
	if got := r.judgeSoFar().Unknown; got != 1 {
		t.Errorf("broken off: got %d, want 1", got)
	}
}

func TestPlanMinima(t *testing.T) {
	plan := nemesis.Plan{Steps: []nemesis.Step{
		{Fault: "kill", Role: nemesis.Leader},
		{Fault: "kill", Role: nemesis.Follower},
		{Fault: "kill", Role: nemesis.Follower},
		{Fault: "flap", Role: nemesis.Leader},
		{Fault: "kill-all", Role: nemesis.All, At: time.Minute},
	}}
	c := Config{Profile: "quick", Time: time.Minute, Faults: []string{"all", "bridge"}}
	got := planMinima(c, plan, []string{"kill", "kill-all", "bridge", "flap"})
	want := []checker.Minimum{
		{Counter: allFaults, Count: 2},
		{Counter: leaderChanges, Count: 1},
		{Counter: faultCounter("kill"), Count: 1},
		{Counter: faultCounter("bridge"), Count: 1},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
