//go:build linux

package servecmd

import (
	"log/slog"
	"os"
	"strconv"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/cli/clitest"
)

func TestWatchdogIsNotifiedOnlyWhileTheNodeResponds(t *testing.T) {
	next := clitest.PlaySystemd(t)
	t.Setenv("WATCHDOG_USEC", "2000")
	s, responses := findSystemd(slog.New(slog.DiscardHandler)), make(chan cluster.Status)
	defer close(responses)
	go s.report(t.Context().Done(), func() cluster.Status { return <-responses })
	for _, step := range []struct {
		status cluster.Status
		want   string
	}{
		{cluster.Status{Reasons: []string{"a", "b\nc"}}, "READY=1\nWATCHDOG=1\nSTATUS=not ready: a; b c"},
		{cluster.Status{Ready: true, Role: "leader"}, "WATCHDOG=1\nSTATUS=ready, leader"},
	} {
		responses <- step.status
		if got := next(); got != step.want {
			t.Errorf("got %q, want %q", got, step.want)
		}
	}
	t.Setenv("WATCHDOG_PID", strconv.Itoa(os.Getppid()))
	if other := findSystemd(s.log); s.watchdog != 2*time.Millisecond || other.watchdog != 0 {
		t.Errorf("got %v, and %v for another process; want 2ms and 0s", s.watchdog, other.watchdog)
	}
}
