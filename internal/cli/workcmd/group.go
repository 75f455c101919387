package workcmd

import (
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os/exec"
	"syscall"
)

const shell = "/bin/sh"

// processGroup holds a command and its descendants. It is separate from the worker's group, so that
// Ctrl-C in a terminal reaches only the worker. The command is its leader, and so stays in it even if
// it asks for a group of its own, as timeout(1) does.
//
// The group also has a guard, a shell that waits on a pipe from the worker. If the worker dies, even
// by SIGKILL, the kernel closes the pipe and the guard kills the group. Otherwise the command would
// keep running while its message goes to another worker. The guard also keeps the group's ID from
// being reused before close.
type processGroup struct {
	id       int
	guard    *exec.Cmd // nil if the guard shell could not be started, as on a system without /bin/sh
	lifeline io.Closer
}

// startInGroup starts cmd in a new process group, which the caller must close. The guard shell starts just after the
// command, so the caller should write the command's input only after startInGroup returns.
func startInGroup(cmd *exec.Cmd, log *slog.Logger) (*processGroup, error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	g := &processGroup{id: cmd.Process.Pid}
	guard := exec.Command(shell, "-c", `trap '' HUP INT TERM; read -r line; kill -s KILL 0`)
	guard.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: g.id}
	lifeline, err := guard.StdinPipe()
	if err == nil {
		err = guard.Start()
	}
	if err == nil {
		g.guard, g.lifeline = guard, lifeline
	} else if !errors.Is(err, fs.ErrNotExist) { // the command is already running, so let it finish
		log.Warn("cannot start the command's guard: if the worker is killed, the command will keep running", "pid", g.id, "err", err)
	}
	return g, nil
}

func (g *processGroup) signal(signal syscall.Signal) {
	_ = syscall.Kill(-g.id, signal) // fails if the group is empty
}

// close kills whatever is left of the group.
func (g *processGroup) close() {
	g.signal(syscall.SIGKILL)
	if g.guard != nil {
		_ = g.lifeline.Close()
		_ = g.guard.Wait()
	}
}
