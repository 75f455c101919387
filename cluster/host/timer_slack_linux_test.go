package host

import (
	"errors"
	"runtime"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func TestRelaxTimers(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	defer runtime.SetDefaultGOMAXPROCS()
	for _, test := range []struct {
		name        string
		cpus        int
		given, want time.Duration
	}{
		{"one CPU", 1, 50 * time.Microsecond, 50 * time.Microsecond},
		{"large machine", 3, 50 * time.Microsecond, 50 * time.Microsecond},
		{"set by the operator", 2, time.Microsecond, time.Microsecond},
		{"two CPUs", 2, 50 * time.Microsecond, 500 * time.Microsecond},
	} {
		runtime.GOMAXPROCS(test.cpus)
		_, _, errno := syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(test.given), 0)
		if errno == syscall.ENOTSUP { // unsupported when cgo is in use, as under the race detector
			test.want = slackOfAnotherThread(t)
		}
		RelaxTimers()
		if got := slackOfAnotherThread(t); got != test.want {
			t.Errorf("%s: got a timer slack of %v, want %v", test.name, got, test.want)
		}
	}
}

// If RelaxTimers did not check whether signals can be queued, it would hang here until the process is killed.
func TestRelaxTimersReturnsIfSignalsCannotBeQueued(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	runtime.GOMAXPROCS(2)
	defer runtime.SetDefaultGOMAXPROCS()
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_SIGPENDING, &limit); err != nil {
		t.Fatal(err)
	}
	err := errors.Join(
		unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(defaultTimerSlack), 0, 0, 0),
		unix.Setrlimit(unix.RLIMIT_SIGPENDING, &unix.Rlimit{Max: limit.Max}),
	)
	if err != nil {
		t.Fatal(err)
	}
	RelaxTimers()
	if slack, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0); err != nil || time.Duration(slack) != defaultTimerSlack {
		t.Errorf("got a timer slack of %d ns and %v, want the default", slack, err)
	}
	if err := unix.Setrlimit(unix.RLIMIT_SIGPENDING, &limit); err != nil {
		t.Fatal(err)
	}
}

// slackOfAnotherThread returns the timer slack of another thread. The caller must be locked to its OS thread.
func slackOfAnotherThread(t *testing.T) time.Duration {
	t.Helper()
	slack := make(chan time.Duration)
	go func() {
		ns, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
		if err != nil {
			t.Error(err)
		}
		slack <- time.Duration(ns)
	}()
	return <-slack
}
