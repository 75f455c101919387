//go:build linux

package cli

import (
	"crypto/rand"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/cli/cmdutil"
)

// playSystemd returns what waits for the next notice.
func playSystemd(t *testing.T) (next func() string) {
	t.Helper()
	name := "@holdfast-test-" + rand.Text()
	socket, err := net.ListenPacket("unixgram", name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { socket.Close() })
	t.Setenv("NOTIFY_SOCKET", name)
	t.Setenv("WATCHDOG_PID", strconv.Itoa(os.Getpid()))
	t.Setenv("WATCHDOG_USEC", "")
	return func() string {
		t.Helper()
		socket.SetReadDeadline(time.Now().Add(timeout))
		buffer := make([]byte, 4096)
		n, _, err := socket.ReadFrom(buffer)
		if err != nil {
			t.Fatalf("wait for a notice: %v", err)
		}
		return string(buffer[:n])
	}
}

func TestWaitingMemberIsReadyForSystemdOnly(t *testing.T) {
	next := playSystemd(t)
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
