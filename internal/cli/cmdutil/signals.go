package cmdutil

import (
	"os"
	"os/signal"
	"syscall"
)

// StopSignals returns the signals that should stop the process. It omits SIGINT if the process was started with SIGINT
// ignored. SIGTERM is always included, because the Go runtime does not report whether it was ignored.
func StopSignals() []os.Signal {
	if signal.Ignored(os.Interrupt) {
		return []os.Signal{syscall.SIGTERM}
	}
	return []os.Signal{os.Interrupt, syscall.SIGTERM}
}

// TiedToTerminal reports whether the process has a controlling terminal and does not ignore SIGHUP, as it would under
// nohup. Call it before signal.Notify for SIGHUP, which clears the ignored state.
func TiedToTerminal() bool {
	if signal.Ignored(syscall.SIGHUP) {
		return false
	}
	terminal, err := os.OpenFile("/dev/tty", os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return false
	}
	_ = terminal.Close()
	return true
}

// OutliveReaders ignores SIGPIPE, so that a write to a closed stdout or stderr pipe fails instead of killing the
// process. It is meant for nodes; a command such as `queue tail | head` should still exit.
func OutliveReaders() { signal.Ignore(syscall.SIGPIPE) }
