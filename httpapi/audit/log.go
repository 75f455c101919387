package audit

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"
)

// Config configures a Log.
type Config struct {
	// Data has the log take data events that succeeded, too.
	Data bool
	// Logger is told when writing fails and when it works again. Default: discarded.
	Logger *slog.Logger
	// Now is the clock of the log's own events. Default time.Now.
	Now func() time.Time
}

const (
	// maxBacklog bounds the lines that wait to be written, in bytes. Its upper half is
	// kept for changes that succeeded, so that no flood of other events crowds them out.
	maxBacklog = 16 << 20

	// retryEvery is how often a failed write is tried again, and a gap is told.
	retryEvery = time.Second

	// stalledAfter is how long a write may take before Status tells of it.
	stalledAfter = 5 * time.Second
)

// Log is an audit log. Its methods may be called concurrently. A nil Log takes no
// events.
type Log struct {
	config  Config
	out     io.Writer
	wake    chan struct{}
	closing chan struct{}
	closed  chan struct{}

	mu         sync.Mutex
	backlog    []byte // its front may be in the hands of out
	strangers  strangers
	counts     Counts
	told       Counts    // as of the last gap that was told
	writeBegan time.Time // zero between writes
	err        error     // of the last write
}

// Counts says what has become of events since the start.
type Counts struct {
	Written    uint64 `json:"written"`
	Lost       uint64 `json:"lost"`       // the backlog had no room
	Suppressed uint64 `json:"suppressed"` // refusals of unknown callers beyond their bound
}

// Status says how a Log is doing.
type Status struct {
	Counts
	Error string `json:"error,omitempty"` // why it is not being written
}

// New starts a log that writes to out until Close.
func New(out io.Writer, c Config) *Log {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Now == nil {
		c.Now = time.Now //nolint:forbidigo // the one place where the clock comes in
	}
	l := &Log{config: c, out: out, wake: make(chan struct{}, 1), closing: make(chan struct{}), closed: make(chan struct{})}
	go l.run()
	return l
}

// Takes reports whether such an event is logged, for a caller that would rather not
// make it in vain.
func (l *Log) Takes(data, refused bool) bool {
	return l != nil && (!data || refused || l.config.Data)
}

// Record logs an event. It neither keeps the event nor waits for the disk.
func (l *Log) Record(e *Event) {
	refused := e.ErrorCode != ""
	if !l.Takes(e.Data, refused) || refused && e.Identity.Type == Unknown && !l.admitStranger(e.Address) {
		return
	}
	line, room := e.line(), maxBacklog
	if refused || e.Data || e.ReadOnly {
		room /= 2
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.backlog)+len(line) > room {
		l.counts.Lost++
		return
	}
	l.backlog = append(l.backlog, line...)
	if l.err == nil {
		select {
		case l.wake <- struct{}{}:
		default: // it has been woken
		}
	}
}

func (l *Log) admitStranger(address string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	admitted := l.strangers.admit(address, l.config.Now())
	if !admitted {
		l.counts.Suppressed++
	}
	return admitted
}

// Status is nil for a nil Log.
func (l *Log) Status() *Status {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	s := &Status{Counts: l.counts}
	if took := l.config.Now().Sub(l.writeBegan); !l.writeBegan.IsZero() && took >= stalledAfter {
		s.Error = fmt.Sprintf("a write has not returned for %v", took.Round(time.Second))
	} else if l.err != nil {
		s.Error = l.err.Error()
	}
	return s
}

// Close writes the backlog, and waits for that until ctx ends. It may be called once.
func (l *Log) Close(ctx context.Context) error {
	if l == nil {
		return nil
	}
	close(l.closing)
	select {
	case <-l.closed:
	case <-ctx.Done():
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if cause := errors.Join(l.err, ctx.Err()); cause != nil && len(l.backlog) > 0 {
		return fmt.Errorf("write the last %d events: %w", countLines(l.backlog), cause)
	}
	return nil
}

func (l *Log) run() {
	defer close(l.closed)
	retry := time.NewTicker(retryEvery)
	defer retry.Stop()
	for last := false; !last; {
		select {
		case <-l.wake:
			l.flush()
			continue
		case <-retry.C:
		case <-l.closing:
			last = true
		}
		if l.flush() && l.noteGap() {
			l.flush()
		}
	}
}

// flush writes the backlog and reports whether that worked. What was not written stays.
func (l *Log) flush() bool {
	l.mu.Lock()
	lines, failing := l.backlog, l.err != nil
	if len(lines) == 0 {
		l.mu.Unlock()
		return true
	}
	l.writeBegan = l.config.Now()
	l.mu.Unlock()

	n, err := l.out.Write(lines)
	written := countLines(lines[:n])

	l.mu.Lock()
	l.counts.Written += written
	l.backlog, l.writeBegan, l.err = l.backlog[n:], time.Time{}, err
	l.mu.Unlock()

	switch {
	case err != nil && !failing:
		l.config.Logger.Error("audit log is not being written; requests are served all the same", "err", err)
	case err == nil && failing:
		l.config.Logger.Info("audit log is being written again")
	}
	return err == nil
}

// noteGap adds an event that counts those left out since the last such event, and
// reports whether there were any.
func (l *Log) noteGap() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	lost, suppressed := l.counts.Lost-l.told.Lost, l.counts.Suppressed-l.told.Suppressed
	if lost == 0 && suppressed == 0 {
		return false
	}
	gap := Event{
		Time: l.config.Now(), Source: OwnSource, Name: "EventsOmitted", Identity: Identity{Type: AWSService},
		Response: map[string]any{"lost": lost, "suppressed": suppressed},
	}
	l.backlog, l.told = append(l.backlog, gap.line()...), l.counts
	return true
}

func countLines(text []byte) uint64 { return uint64(bytes.Count(text, []byte{'\n'})) }

// Bounds of the refusals of unknown callers that are logged in one second. Whoever
// reaches a port could else fill the log.
const (
	maxPerStranger = 10
	maxStrangers   = 100
)

// strangers counts the refusals of unknown callers in the current second, by address.
type strangers struct {
	second   int64
	refusals map[string]int
}

// admit reports whether one more refusal is to be logged.
func (s *strangers) admit(address string, now time.Time) bool {
	if s.refusals == nil || now.Unix() != s.second {
		s.second, s.refusals = now.Unix(), map[string]int{}
	}
	n := s.refusals[address]
	if n == maxPerStranger || n == 0 && len(s.refusals) == maxStrangers {
		return false
	}
	s.refusals[address]++
	return true
}
