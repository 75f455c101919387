package jepsen_test

import (
	"path/filepath"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/bench"
)

// TestScale runs a small version of `make bench-scale` on real nodes. Each connection performs an operation in every
// round, so there is CPU time to measure however slow the machine is.
func TestScale(t *testing.T) {
	testenv.RequireAll(t)
	t.Chdir(t.TempDir()) // the nodes store their data in the working directory
	o := bench.Options{Binary: binary, Connections: 200, Rounds: 10, Duration: time.Millisecond}
	report, err := bench.Scale(t.Context(), o, []string{"groups=5000"}, t.Output(), t.Output())
	if err != nil || len(report.Dimensions) != 1 {
		t.Fatalf("got %+v, %v", report, err)
	}
	if g := report.Dimensions[0]; g.Usual.Size != 500 || g.Large.Size != 5000 || g.Ratio <= 0 {
		t.Errorf("got %+v", g)
	}
	if left, err := filepath.Glob(".holdfast-bench-*"); err != nil || len(left) > 0 {
		t.Errorf("%v are left, error %v", left, err)
	}
}
