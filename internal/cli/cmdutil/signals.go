package cmdutil

import (
	"os"
	"os/signal"
	"syscall"
)

// StopSignals ask the process to stop. An interrupt that it was started to ignore
// stays ignored. Of SIGTERM the Go runtime does not tell that.
func StopSignals() []os.Signal {
	if signal.Ignored(os.Interrupt) {
		return []os.Signal{syscall.SIGTERM}
	}
	return []os.Signal{os.Interrupt, syscall.SIGTERM}
}

// TiedToTerminal reports whether the process has a controlling terminal that it was
// not told to outlive, as by nohup. It must be asked before SIGHUP is listened for,
// which ends the ignoring.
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

// OutliveReaders has a write to stdout or stderr fail when its reader is gone, rather
// than end the process. That is for a node: `queue tail | head` ought to end.
func OutliveReaders() { signal.Ignore(syscall.SIGPIPE) }
