package workcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"os/exec"
	"syscall"
	"time"

	"holdfast.internal/work"
)

// Exit codes of commands, from sysexits.h and the shell.
const (
	exitDataError     = 65
	exitUnavailable   = 69
	exitNotExecutable = 126
	exitNotFound      = 127
	exitSignalBase    = 128
)

const (
	unavailablePause  = time.Minute
	startFailurePause = 5 * time.Second

	// The time from SIGTERM to SIGKILL. Both are shorter than the time for which package work waits
	// for a canceled handler, so a command is dead before its message is handed back.
	killDelay         = 5 * time.Second
	shutdownKillDelay = 1500 * time.Millisecond

	// signalSkew is how much later than a command the worker may notice a signal sent to both.
	signalSkew = 200 * time.Millisecond
)

var errCannotRun = errors.New("cannot run the command")

// runner runs one command for each message.
type runner struct {
	argv           []string
	stdout, stderr io.Writer
	log            *slog.Logger
	worker         context.Context // done when the worker begins to stop
	stopWorker     context.CancelCauseFunc
}

// handle is a work.Handler.
func (r *runner) handle(ctx context.Context, m *work.Message) error {
	exit, err := r.run(ctx, m)
	switch {
	case errors.Is(err, exec.ErrNotFound), errors.Is(err, fs.ErrNotExist), errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.ENOEXEC):
		return r.abort(err)
	case err != nil: // such as too many processes, which is not the message's fault
		return work.Throttled(startFailurePause, err)
	case exit.terminated && errors.Is(ctx.Err(), context.DeadlineExceeded):
		return errors.New("command terminated: --timeout elapsed")
	case exit.terminated: // many programs exit with 0 on SIGTERM, finished or not
		return fmt.Errorf("command terminated: %w", context.Cause(ctx))
	case exit.directive != "":
		return parseDirective(exit.directive)
	}
	err = errors.New(exit.state.String())
	switch code := exit.state.ExitCode(); {
	case code == 0:
		return nil
	case code == exitDataError:
		return work.Permanent(err)
	case code == exitUnavailable:
		return work.Throttled(unavailablePause, err)
	case code == exitNotExecutable, code == exitNotFound:
		return r.abort(err)
	case (code < 0 || code > exitSignalBase) && r.isStopping(): // systemd signals every process of a service
		return work.Defer(0, err)
	}
	return err
}

// abort stops the worker, because a missing program would otherwise dead-letter the whole queue.
func (r *runner) abort(err error) error {
	r.stopWorker(fmt.Errorf("%w: %w", errCannotRun, err))
	return work.Defer(0, err)
}

func (r *runner) isStopping() bool {
	select {
	case <-r.worker.Done():
		return true
	case <-time.After(signalSkew):
		return false
	}
}

// exit is how a command has ended.
type exit struct {
	state      *os.ProcessState
	directive  string
	terminated bool // by the worker
}

// run returns an error only if the command could not be run.
func (r *runner) run(ctx context.Context, m *work.Message) (exit, error) {
	directives, err := openDirectivePipe()
	if err != nil {
		return exit{}, err
	}
	defer directives.close()
	env, omitted := environment(os.Environ(), m)
	if len(omitted) > 0 {
		r.log.Warn("message attributes left out of the environment", "message_id", m.ID, "attributes", omitted)
	}
	cmd := exec.Command(r.argv[0], r.argv[1:]...)
	cmd.Env, cmd.Stdout, cmd.Stderr, cmd.ExtraFiles = env, r.stdout, r.stderr, []*os.File{directives.writer}
	cmd.WaitDelay = time.Second // for output that is not a file, and that a descendant keeps open
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return exit{}, err
	}
	group, err := startInGroup(cmd, r.log)
	if err != nil {
		return exit{}, err
	}
	go func() { // Wait closes the pipe if the command does not read it
		_, _ = io.WriteString(stdin, m.Body)
		_ = stdin.Close()
	}()

	exited := make(chan struct{})
	go func() {
		err = cmd.Wait()
		close(exited)
	}()
	select {
	case <-exited:
	case <-ctx.Done():
		r.terminate(group, exited, directives.abandon())
		return exit{terminated: true}, nil
	}
	group.close()
	if cmd.ProcessState == nil {
		return exit{}, err
	}
	return exit{state: cmd.ProcessState, directive: directives.line()}, nil
}

// terminate sends SIGTERM to the group, and closes it when its processes have ended or their time is
// up. The command's exit is not enough: a shell dies at once, while its child may be cleaning up.
// Children are known by the file descriptor 3 that they inherit.
func (r *runner) terminate(group *processGroup, exited, childrenExited <-chan struct{}) {
	group.signal(syscall.SIGTERM)
	grace, end := context.WithTimeout(context.Background(), killDelay)
	defer end()
	defer context.AfterFunc(r.worker, func() { time.AfterFunc(shutdownKillDelay, end) })()
	for _, ended := range []<-chan struct{}{exited, childrenExited} {
		select {
		case <-ended:
		case <-grace.Done():
		}
	}
	group.close()
	<-exited
}
