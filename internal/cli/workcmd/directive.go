package workcmd

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/work"
)

const (
	maxDirective = 4096
	// endOfOutput is written in place of EOF, which never comes if a child of the command keeps the pipe open.
	endOfOutput = "\x00\n"
)

// directivePipe is a command's file descriptor 3. It keeps the start of the first line and discards
// the rest, so the command never blocks on it.
type directivePipe struct {
	reader, writer *os.File
	first          chan string
	drained        chan struct{}
}

func openDirectivePipe() (*directivePipe, error) {
	reader, writer, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p := &directivePipe{reader, writer, make(chan string, 1), make(chan struct{})}
	go func() {
		defer close(p.drained)
		line, _ := bufio.NewReaderSize(reader, maxDirective).ReadSlice('\n')
		p.first <- string(bytes.TrimSuffix(line, []byte(endOfOutput)))
		_, _ = io.Copy(io.Discard, reader)
	}()
	return p, nil
}

// line returns the first line, or "" if nothing was written. The command must have exited.
func (p *directivePipe) line() string {
	_, _ = p.writer.WriteString(endOfOutput)
	return <-p.first
}

// abandon is called instead of line when the output is not needed. It returns a channel that is closed once every
// process has closed the pipe.
func (p *directivePipe) abandon() <-chan struct{} {
	_ = p.writer.Close()
	return p.drained
}

func (p *directivePipe) close() {
	_ = p.writer.Close()
	_ = p.reader.Close()
}

// parseDirective converts a line from file descriptor 3 to the handler's result, which is never nil. A misspelled
// directive causes a retry, because the command may not have processed the message.
func parseDirective(line string) error {
	verb, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
	rest = strings.TrimSpace(rest)
	requested := errors.New("requested by the command")
	if verb == "permanent" {
		if rest == "" {
			return work.Permanent(requested)
		}
		return work.Permanent(errors.New(rest))
	}
	if seconds, err := strconv.ParseUint(rest, 10, 32); err == nil {
		switch delay := time.Duration(seconds) * time.Second; verb {
		case "retry-after":
			return work.RetryAfter(delay, requested)
		case "defer":
			return work.Defer(delay, requested)
		case "throttled":
			return work.Throttled(delay, requested)
		}
	}
	return fmt.Errorf("invalid line on file descriptor 3: %.80q", line)
}
