package orphan

import (
	"fmt"
	"io"
	"os/exec"
	"runtime"
	"strconv"
	"syscall"
)

// Start starts child, which receives signal if this process exits first. The caller must call wait instead of
// child.Wait.
//
// On Linux, Start only calls child.Start; set SysProcAttr.Pdeathsig there.
func Start(child *exec.Cmd, signal syscall.Signal) (wait func() error, err error) {
	if err := child.Start(); err != nil {
		return nil, err
	}
	if runtime.GOOS == "linux" {
		return child.Wait, nil
	}
	release, err := startWatcher(child.Process.Pid, signal)
	if err != nil {
		_ = child.Process.Kill()
		_ = child.Wait()
		return nil, err
	}
	return func() error {
		defer release() // stop the watcher, because the child's PID can now be reused
		return child.Wait()
	}, nil
}

// startWatcher arranges for signal to be sent to pid if this process exits before calling release. The watcher is a
// shell that reads from a pipe, which the kernel closes when this process exits.
func startWatcher(pid int, signal syscall.Signal) (release func(), err error) {
	watcher := exec.Command("/bin/sh", "-c", `read -r line || kill "-$1" "$2"`, "sh", strconv.Itoa(int(signal)), strconv.Itoa(pid))
	watcher.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // signals from the terminal must not kill the watcher
	pipe, err := watcher.StdinPipe()
	if err == nil {
		err = watcher.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("start the watcher of process %d: %w", pid, err)
	}
	return func() {
		_, _ = io.WriteString(pipe, "\n") // fails only if the watcher is gone
		_ = watcher.Wait()
	}, nil
}
