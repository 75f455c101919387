//go:build linux

package cli

import (
	"strings"
	"testing"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
)

func TestWaitingMemberIsReadyForSystemdOnly(t *testing.T) {
	next := clitest.PlaySystemd(t)
	other := silentPort(t)
	own := strings.Replace(other, "127.0.0.1", "127.19.0.1", 1)
	s := serve(t, t.TempDir(), "--insecure-peers", "--cluster", "n1="+own+",n2="+other)
	if got, want := next(), "READY=1\nSTATUS=not ready: "; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q and reasons", got, want)
	}
	if got := command(t, cmdutil.ExitNo, "status", "--ready", "--admin", s.Admin); got != "" {
		t.Errorf("status --ready: got %q, want silence", got)
	}
	s.cancel()
	for notice := next(); notice != "STOPPING=1"; notice = next() {
		t.Log(notice)
	}
}
