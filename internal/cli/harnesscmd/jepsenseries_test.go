package harnesscmd

import (
	"strings"
	"testing"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/jepsen/report"
)

func TestSeriesEndsWithTheGravestVerdict(t *testing.T) {
	var runs series
	for i, verdict := range []report.Verdict{report.Valid, report.Unknown, report.Violation, report.Violation, report.Error} {
		runs = append(runs, &report.Report{Verdict: verdict, Seed: uint64(i), Operations: 10, LeaderChanges: 1})
	}
	var stdout strings.Builder
	code := JepsenExitCode(runs.conclude(&cmdutil.Console{Stdout: &stdout}, false))
	if want := "verdict: violation  seed=2 ops=50 leader-changes=5\n"; code != 1 || !strings.HasSuffix(stdout.String(), want) {
		t.Errorf("got exit %d and %q, want 1 and %q", code, &stdout, want)
	}
}
