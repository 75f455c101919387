//go:build linux

package main

import (
	"crypto/rand"
	"log/slog"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"holdfast.internal/cluster"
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
		socket.SetReadDeadline(time.Now().Add(patience))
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
	if got := command(t, exitNo, "status", "--ready", "--admin", s.Admin); got != "" {
		t.Errorf("status --ready: got %q, want silence", got)
	}
	s.cancel()
	for notice := next(); notice != "STOPPING=1"; notice = next() {
		t.Log(notice)
	}
}

func TestWatchdogHearsOnlyOfANodeThatAnswers(t *testing.T) {
	next := playSystemd(t)
	t.Setenv("WATCHDOG_USEC", "2000")
	s, answers := findSystemd(slog.New(slog.DiscardHandler)), make(chan cluster.Status)
	defer close(answers)
	go s.report(t.Context().Done(), func() cluster.Status { return <-answers })
	for _, step := range []struct {
		status cluster.Status
		want   string
	}{
		{cluster.Status{Reasons: []string{"a", "b\nc"}}, "READY=1\nWATCHDOG=1\nSTATUS=not ready: a; b c"},
		{cluster.Status{Ready: true, Role: "leader"}, "WATCHDOG=1\nSTATUS=ready, leader"},
	} {
		answers <- step.status
		if got := next(); got != step.want {
			t.Errorf("got %q, want %q", got, step.want)
		}
	}
	t.Setenv("WATCHDOG_PID", strconv.Itoa(os.Getppid()))
	if other := findSystemd(s.log); s.watchdog != 2*time.Millisecond || other.watchdog != 0 {
		t.Errorf("got %v, and %v for another process; want 2ms and 0s", s.watchdog, other.watchdog)
	}
}
