package fault

import (
	"errors"
	"fmt"
	"syscall"

	"golang.org/x/sys/unix"
)

// ProcessAttributes returns attributes that make a child process die with its parent, even if the parent is killed.
func ProcessAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
}

// awaitStopped waits until every thread of the child has stopped or the child has exited, because SIGSTOP is
// asynchronous. WNOWAIT leaves the exit status for the goroutine that waits for the child.
func awaitStopped(pid int) error {
	for {
		err := unix.Waitid(unix.P_PID, pid, nil, unix.WSTOPPED|unix.WEXITED|unix.WNOWAIT, nil)
		if errors.Is(err, unix.EINTR) {
			continue
		}
		if err != nil && !errors.Is(err, unix.ECHILD) {
			return fmt.Errorf("wait until node %d has stopped: %w", pid, err)
		}
		return nil
	}
}
