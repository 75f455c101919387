package holdfasttest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"holdfast.internal/internal/lib/orphan"
)

const binaryVariable = "HOLDFAST_BIN"

// timeout limits how long the broker may take to start or stop. It allows for a busy machine.
const timeout = time.Minute

// process is a running broker subprocess.
type process struct {
	command *exec.Cmd
	wait    func() error
	stdout  io.Reader
	log     bytes.Buffer // the broker's stderr; safe to read only after stop
	stopped chan struct{}
}

// startProcess starts a broker that keeps its data below dir.
func startProcess(dir string, flags []string) (_ *process, err error) {
	executable := cmp.Or(os.Getenv(binaryVariable), "holdfast")
	command := exec.Command(executable, append([]string{"serve", "--ephemeral", "--json", "--log-format=text"}, flags...)...)
	p := &process{command: command, stopped: make(chan struct{})}
	command.Env = append(slices.DeleteFunc(os.Environ(), isForAnotherProcess), "TMPDIR="+dir)
	command.Stderr, command.SysProcAttr, command.WaitDelay = &p.log, endWithParent(), timeout
	if p.stdout, err = command.StdoutPipe(); err != nil {
		return nil, err
	}
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // Pdeathsig fires when this thread exits, so keep it alive (golang/go#27505)
		defer runtime.UnlockOSThread()
		var err error
		p.wait, err = orphan.Start(command, syscall.SIGTERM)
		started <- err
		<-p.stopped
	}()
	if err := <-started; err != nil {
		close(p.stopped)
		return nil, err
	}
	return p, nil
}

func isForAnotherProcess(variable string) bool {
	return strings.HasPrefix(variable, "HOLDFAST_") || strings.HasPrefix(variable, "NOTIFY_SOCKET=")
}

// announcement is the JSON object that holdfast serve --json prints once it accepts requests.
type announcement struct{ API, Admin, Region string }

func (p *process) awaitStart() (told announcement, err error) {
	defer p.killIfLate().Stop()
	for lines := json.NewDecoder(p.stdout); err == nil && told.API == ""; { // skip any audit log lines on stdout
		err = lines.Decode(&told)
	}
	go io.Copy(io.Discard, p.stdout) //nolint:errcheck // ends with the process
	return told, err
}

func (p *process) stop() error {
	defer close(p.stopped)
	defer p.killIfLate().Stop()
	_ = p.command.Process.Signal(syscall.SIGTERM) // if the process has already exited, wait reports why
	return p.wait()
}

func (p *process) killIfLate() *time.Timer {
	return time.AfterFunc(timeout, func() { _ = p.command.Process.Kill() })
}
