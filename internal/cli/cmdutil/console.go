package cmdutil

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
)

// Exit codes shared by all subcommands. Package cluster defines the codes of serve from 3 up, such as ExitCorrupt.
const (
	ExitNo    = 1 // the command failed, or a check or search had a negative result
	ExitUsage = 2 // the command line, the environment or the config file is wrong
)

// Console gives a subcommand access to the process's standard streams and stop signal.
type Console struct {
	Ctx    context.Context // done when the process is asked to stop
	Stdin  io.Reader
	Stdout io.Writer
	Stderr io.Writer
}

// ExitError is an error that makes the process exit with a specific code.
type ExitError struct {
	Code int
	Err  error
}

func (e *ExitError) Error() string { return e.Err.Error() }

func (e *ExitError) Unwrap() error { return e.Err }

// UsageError returns an error with exit code ExitUsage, for example for an invalid combination of flags.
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

// ReadFileOrStdin reads the file at path, or standard input if path is "-". Cancelling out.Ctx aborts the latter.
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
