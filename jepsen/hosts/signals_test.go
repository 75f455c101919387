//go:build linux

package hosts_test

import (
	"fmt"
	"os"
	"os/signal"
	"testing"

	"golang.org/x/sys/unix"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// startInTerminal runs a shell line and then a node, in a new session with its own pseudo-terminal. Closing the
// returned file hangs up the terminal.
func startInTerminal(t *testing.T, line string) (node, *os.File) {
	t.Helper()
	testenv.RequireAll(t)
	terminal, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skipf("cannot make a terminal: %v", err)
	}
	t.Cleanup(func() { terminal.Close() })
	testenv.Must(t, unix.IoctlSetPointerInt(int(terminal.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetUint32(int(terminal.Fd()), unix.TIOCGPTN)
	testenv.Must(t, err)
	wrapper := append(after(fmt.Sprintf("%s; exec <>/dev/pts/%d", line, number)), program(t, "setsid"), "--ctty")
	return start(t, fault.Options{Wrapper: wrapper}), terminal
}

// unignore makes child processes start with the default action for s, even if this process inherited s as ignored.
func unignore(s os.Signal) {
	if signal.Ignored(s) {
		signal.Notify(make(chan os.Signal, 1), s)
	}
}

func TestClosedTerminalEndsNode(t *testing.T) {
	unignore(unix.SIGHUP)
	n, terminal := startInTerminal(t, "true")
	testenv.Must(t, terminal.Close())
	n.expectCleanExit()
}

func TestNohupOutlivesTerminal(t *testing.T) {
	n, terminal := startInTerminal(t, `trap "" HUP`)
	testenv.Must(t, terminal.Close())
	n.awaitOutput("no certificates to reload")
	sendOne(t, n.Endpoint())
}

func TestHangupWithoutTerminal(t *testing.T) {
	testenv.RequireAll(t)
	unignore(unix.SIGHUP)
	n := start(t, fault.Options{Wrapper: []string{program(t, "setsid")}})
	testenv.Must(t, unix.Kill(n.PID(), unix.SIGHUP))
	n.awaitOutput("no certificates to reload")
	sendOne(t, n.Endpoint())
}

func TestInterruptEndsNode(t *testing.T) {
	unignore(unix.SIGINT)
	n := start(t, fault.Options{})
	testenv.Must(t, unix.Kill(n.PID(), unix.SIGINT))
	n.expectCleanExit()
}

func TestIgnoredInterrupt(t *testing.T) {
	testenv.RequireAll(t)
	n := start(t, fault.Options{Wrapper: after(`trap "" INT`)})
	if n.process("SigIgn", 16)&(1<<(unix.SIGINT-1)) == 0 {
		t.Fatal("SIGINT is no longer ignored")
	}
	testenv.Must(t, unix.Kill(n.PID(), unix.SIGINT))
	sendOne(t, n.Endpoint())
	n.stop()
}
