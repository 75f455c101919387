package workcmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/work"
)

const maxConcurrency = 1000

// argument is a word of a command line. Unlike a string, it is parsed without trimming or splitting.
type argument string

// WorkCommand implements holdfast work. Its environment variables begin with HOLDFAST_WORK_, because the commands that
// it runs inherit them, and may be holdfast commands with flags of the same name.
type WorkCommand struct {
	Queue   string     `arg:"" help:"Name, URL or ARN of the queue."`
	Command []argument `arg:"" optional:"" help:"Program and arguments to run without a shell, after --."`

	Exec              string        `env:"-" placeholder:"COMMAND" help:"Shell command to run for each message."`
	Endpoint          string        `placeholder:"URL" help:"URL of the broker's API port (default: the host of a queue URL, or http://127.0.0.1:4566). Credentials, region and CA come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (or AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE), AWS_REGION and AWS_CA_BUNDLE."`
	Concurrency       int           `env:"HOLDFAST_WORK_CONCURRENCY" default:"10" placeholder:"N" help:"Maximum number of commands at a time (default: ${default})."`
	VisibilityTimeout time.Duration `env:"HOLDFAST_WORK_VISIBILITY_TIMEOUT" default:"60s" placeholder:"DURATION" help:"How long a message stays hidden if the worker crashes. It is extended while the command runs (default: ${default})."`
	Timeout           time.Duration `env:"HOLDFAST_WORK_TIMEOUT" placeholder:"DURATION" help:"Terminate a command after this time, and retry its message (default: no limit)."`
	StopTimeout       time.Duration `env:"HOLDFAST_WORK_STOP_TIMEOUT" default:"25s" placeholder:"DURATION" help:"How long commands may continue after SIGTERM or SIGINT. A second signal ends the wait (default: ${default})."`
	Backoff           time.Duration `env:"HOLDFAST_WORK_BACKOFF" default:"10s" placeholder:"DURATION" help:"Upper bound of the random delay before the first retry. It doubles with each receive (default: ${default})."`
	BackoffMax        time.Duration `env:"HOLDFAST_WORK_BACKOFF_MAX" default:"15m" placeholder:"DURATION" help:"Upper bound of the delay before any retry (default: ${default})."`
	Once              bool          `env:"-" help:"Exit after one message, or with code 1 if there is none."`
	UntilEmpty        bool          `env:"-" help:"Exit when no message is visible or in progress."`
	Metrics           string        `env:"HOLDFAST_WORK_METRICS" placeholder:"HOST:PORT" help:"Serve Prometheus metrics at /metrics on this address."`
	JSON              bool          `name:"json" help:"Write the worker's log as JSON lines."`
}

// Help is the long description of the command.
func (*WorkCommand) Help() string {
	return `The command gets the message body on standard input, and the variables SQS_MESSAGE_ID, SQS_IDEMPOTENCY_KEY, SQS_RECEIVE_COUNT, SQS_LAST_ATTEMPT, SQS_SENT_MS, SQS_GROUP_ID, SQS_SOURCE_QUEUE and SQS_ATTR_<NAME>.

Exit code 0 deletes the message. 65 dead-letters it or parks its group. 69 defers it and pauses the worker for a minute. 126 and 127 stop the worker. Any other code retries the message after a backoff.

A line on file descriptor 3 overrides the exit code: "retry-after SECONDS", "defer SECONDS", "throttled SECONDS" or "permanent REASON".`
}

// Run processes messages until the process is asked to stop.
func (c *WorkCommand) Run(out *cmdutil.Console) error {
	if err := c.checkLimits(); err != nil {
		return err
	}
	argv, err := c.argv()
	if err != nil {
		return err
	}
	target, err := resolveTarget(c.Queue, c.Endpoint)
	if err != nil {
		return err
	}
	client, err := target.client()
	if err != nil {
		return err
	}
	adminclient.WarnOfIgnoredAWSConfig(out, "work", target.endpoint)
	if c.UntilEmpty || c.Once { // a job should fail at once, whereas a service can wait for its role
		if _, err := client.Options().Credentials.Retrieve(out.Ctx); isWrongIdentity(err) {
			return err
		}
	}
	log := slog.New(slog.NewTextHandler(out.Stderr, nil))
	if c.JSON {
		log = slog.New(slog.NewJSONHandler(out.Stderr, nil))
	}

	ctx, stop := context.WithCancelCause(out.Ctx)
	defer stop(nil)
	force, unwatch := watchSignals(func() { stop(nil) })
	defer unwatch()
	runner := &runner{argv: argv, stdout: out.Stdout, stderr: out.Stderr, log: log, worker: ctx, stopWorker: stop}
	worker := work.New(client, target.queueURL, runner.handle, c.options(log, force))
	if c.Metrics != "" {
		closeMetrics, err := serveMetrics(c.Metrics, target.name, worker, log)
		if err != nil {
			return err
		}
		defer closeMetrics()
	}

	log.Info("worker started", "queue", target.name, "endpoint", target.endpoint)
	defer context.AfterFunc(ctx, func() { log.Info("worker is stopping", "in_progress", worker.Stats().InProgress) })()
	err = worker.Run(ctx)
	switch cause := context.Cause(ctx); {
	case errors.Is(cause, errCannotRun):
		return cmdutil.UsageError("%w", cause)
	case err != nil:
		return adminclient.AWSCABundle().Explain(err)
	case c.Once && worker.Stats().Received == 0:
		return fmt.Errorf("queue %s has no visible message", target.name)
	}
	return nil
}

func (c *WorkCommand) checkLimits() error {
	switch {
	case c.Concurrency < 1 || c.Concurrency > maxConcurrency:
		return cmdutil.UsageError("--concurrency must be from 1 to %d", maxConcurrency)
	case c.VisibilityTimeout < 3*time.Second || c.VisibilityTimeout > 12*time.Hour:
		return cmdutil.UsageError("--visibility-timeout must be from 3s to 12h")
	case c.Timeout < 0 || c.StopTimeout < 0:
		return cmdutil.UsageError("--timeout and --stop-timeout must not be negative")
	case c.Backoff <= 0 || c.BackoffMax <= 0:
		return cmdutil.UsageError("--backoff and --backoff-max must be positive")
	}
	return nil
}

// argv returns the command line to run. It returns an error if the executable cannot be found.
func (c *WorkCommand) argv() (argv []string, err error) {
	if (c.Exec == "") == (len(c.Command) == 0) {
		return nil, cmdutil.UsageError("give either --exec COMMAND, or a program and its arguments after --")
	}
	if c.Exec != "" {
		argv = []string{shell, "-c", c.Exec}
	}
	for _, word := range c.Command {
		argv = append(argv, string(word))
	}
	if _, err := exec.LookPath(argv[0]); err != nil {
		return nil, cmdutil.UsageError("%w: %w", errCannotRun, err)
	}
	return argv, nil
}

func (c *WorkCommand) options(log *slog.Logger, force <-chan struct{}) work.Options {
	o := work.Options{
		Concurrency: c.Concurrency, VisibilityTimeout: c.VisibilityTimeout, Timeout: c.Timeout, Backoff: c.Backoff, MaxBackoff: c.BackoffMax,
		StopTimeout: max(c.StopTimeout, time.Nanosecond), // 0 would select the default
		ForceStop:   force, UntilEmpty: c.UntilEmpty || c.Once, Logger: log,
	}
	if c.Once {
		o.MaxMessages = 1
	}
	return o
}

// watchSignals calls stop on the first stop signal, and closes force on the second. These signals never kill the
// process, because that would leave messages invisible until their visibility timeout.
func watchSignals(stop func()) (force <-chan struct{}, unwatch func()) {
	watched := cmdutil.StopSignals()
	if !signal.Ignored(syscall.SIGHUP) { // nohup, for example, ignores SIGHUP
		watched = append(watched, syscall.SIGHUP)
	}
	signals, brokenPipes := make(chan os.Signal, 2), make(chan os.Signal, 1)
	signal.Notify(signals, watched...)
	// Survive SIGPIPE, because Ctrl-C also kills a process that reads our log from a pipe. The signal is caught rather
	// than ignored, because child commands would inherit an ignored SIGPIPE.
	signal.Notify(brokenPipes, syscall.SIGPIPE)
	second, done := make(chan struct{}), make(chan struct{})
	go func() {
		for first := true; ; first = false {
			select {
			case s := <-signals:
				stop()
				if !first && s != syscall.SIGHUP { // closing a terminal can send two SIGHUPs (shell and kernel)
					close(second)
					return
				}
			case <-done:
				return
			}
		}
	}()
	return second, func() {
		signal.Stop(signals)
		signal.Stop(brokenPipes)
		close(done)
	}
}
