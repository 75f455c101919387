package cmdutil

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
)

// Exit codes that all subcommands share. Those of serve from 3 on are
// cluster.ExitCorrupt and its neighbours.
const (
	ExitNo    = 1 // the answer is no, or the work failed
	ExitUsage = 2 // the command line, the environment or the config file is wrong
)

// Console is what a subcommand may touch of the process that it runs in.
type Console struct {
	Ctx    context.Context // done when the process is asked to stop
	Stdin  io.Reader
	Stdout io.Writer
	Stderr io.Writer
}

// ExitError is an error that ends the process with a code of its own.
type ExitError struct {
	Code int
	Err  error
}

func (e *ExitError) Error() string { return e.Err.Error() }

func (e *ExitError) Unwrap() error { return e.Err }

// UsageError says that flags, each good by itself, do not go together.
func UsageError(format string, args ...any) error {
	return &ExitError{ExitUsage, fmt.Errorf(format, args...)}
}

// ExitCode returns the exit code of a command that failed with err.
func ExitCode(err error) int {
	if exit, ok := errors.AsType[*ExitError](err); ok {
		return exit.Code
	}
	return ExitNo
}

// ReadFileOrStdin reads standard input for the path "-", until the command is told to stop.
func ReadFileOrStdin(out *Console, path string) ([]byte, error) {
	if path != "-" {
		return os.ReadFile(path)
	}
	var text []byte
	done := make(chan error, 1)
	go func() {
		var err error
		text, err = io.ReadAll(out.Stdin)
		done <- err
	}()
	select {
	case err := <-done:
		return text, err
	case <-out.Ctx.Done():
		return nil, fmt.Errorf("read standard input: %w", out.Ctx.Err())
	}
}
