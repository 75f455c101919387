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

	// Delays between SIGTERM and SIGKILL. Both are shorter than package work's wait for a canceled handler, so a
	// command is dead before its message is returned to the queue.
	killDelay         = 5 * time.Second
	shutdownKillDelay = 1500 * time.Millisecond

	// signalSkew is how much later than its command the worker may notice a signal that was sent to both.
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

// handle runs the command for one message and maps its exit status to a result. It implements work.Handler.
func (r *runner) handle(ctx context.Context, m *work.Message) error {
	exit, err := r.run(ctx, m)
	switch {
	case errors.Is(err, exec.ErrNotFound), errors.Is(err, fs.ErrNotExist), errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.ENOEXEC):
		return r.abort(err)
	case err != nil: // for example, too many processes; not the message's fault
		return work.Throttled(startFailurePause, err)
	case exit.terminated && errors.Is(ctx.Err(), context.DeadlineExceeded):
		return errors.New("command terminated: --timeout elapsed")
	case exit.terminated: // ignore the exit code: many programs exit with 0 on SIGTERM even if unfinished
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
	case (code < 0 || code > exitSignalBase) && r.isStopping(): // killed by the stop signal, which systemd sends to all processes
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

// exit describes how a command ended.
type exit struct {
	state      *os.ProcessState
	directive  string
	terminated bool // the worker terminated the command
}

// run executes the command for one message. It returns an error only if the command could not be run.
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
	cmd.WaitDelay = time.Second // bounds Wait if a descendant keeps an output pipe open
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return exit{}, err
	}
	group, err := startInGroup(cmd, r.log)
	if err != nil {
		return exit{}, err
	}
	go func() { // this write cannot block forever: Wait closes the pipe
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

// terminate sends SIGTERM to the group, and kills the group once its processes have exited or the grace period ends.
// Waiting for the command alone is not enough: a shell exits at once, while its child may still be cleaning up.
// Children are tracked through file descriptor 3, which they inherit.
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
