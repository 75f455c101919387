package host

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	defaultTimerSlack = 50 * time.Microsecond // the kernel's default
	relaxedTimerSlack = 500 * time.Microsecond

	// relaxedCPUs is the only GOMAXPROCS at which the slack is raised. On one CPU, no goroutine runs during an fsync
	// until the runtime's monitor thread wakes up. On more than two, the monitor's share of CPU time is small, and a
	// thread that sleeps longer while it steals work would keep more CPUs idle.
	relaxedCPUs = 2
)

// RelaxTimers lets the kernel delay the timeouts of all threads by up to half a millisecond, unless the
// operator has set a timer slack. After every blocking fsync, the Go runtime's monitor thread polls
// every 20 µs plus the slack. On a small machine, that is a third of all context switches.
func RelaxTimers() {
	slack, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	if err != nil || time.Duration(slack) != defaultTimerSlack || runtime.GOMAXPROCS(0) != relaxedCPUs || !canSignalAllThreads() {
		return
	}
	// New threads inherit the value. The call fails in a build with cgo, which then only runs a little slower.
	_, _, _ = syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(relaxedTimerSlack), 0)
}

// canSignalAllThreads reports whether RLIMIT_SIGPENDING allows a real-time signal to be queued for each thread.
// AllThreadsSyscall ignores a failure to send one, and then spins forever with all goroutines stopped.
func canSignalAllThreads() bool {
	const maxThreads = 100 // upper bound on the number of threads at startup
	status, _ := os.ReadFile("/proc/self/status")
	_, field, _ := strings.Cut(string(status), "\nSigQ:")
	var queued, limit uint64
	_, err := fmt.Sscanf(field, "%d/%d", &queued, &limit)
	return err == nil && queued+maxThreads <= limit
}
