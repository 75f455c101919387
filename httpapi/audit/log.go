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

	"holdfast.internal/internal/lib/bufpool"
)

// Config configures a Log.
type Config struct {
	// Data enables logging of successful data events (operations on messages).
	Data bool
	// Logger receives a message when writing fails and when it recovers. By default the messages are discarded.
	Logger *slog.Logger
	// Now is the clock for events that the log itself generates. It defaults to time.Now.
	Now func() time.Time
}

const (
	// maxBacklog limits the bytes waiting to be written. Its upper half is reserved for successful changes, so that a
	// flood of other events cannot crowd them out.
	maxBacklog = 16 << 20

	// A successful data event waits up to dataDelay for others to share its write, which opens and closes the file.
	// Any other event, or a backlog of dataBatch bytes, ends the wait.
	dataDelay = 10 * time.Millisecond
	dataBatch = 256 << 10

	// keptBacklog is the largest backlog buffer, in bytes, that is reused after a write.
	keptBacklog = 1 << 20

	// usualLine is enough bytes for most lines.
	usualLine = 2 << 10

	// retryEvery is the interval at which a failed write is retried and omitted events are reported.
	retryEvery = time.Second

	// stalledAfter is how long a write may block before Status reports an error.
	stalledAfter = 5 * time.Second
)

// Log is an audit log. It is safe for concurrent use. A nil Log discards all events.
type Log struct {
	config  Config
	out     io.Writer
	wake    chan struct{}
	delay   *time.Timer // fires when data events have waited for dataDelay
	closing chan struct{}
	closed  chan struct{}

	mu         sync.Mutex
	backlog    []byte // unwritten lines; out.Write may be reading a prefix of them
	delaying   bool   // delay is running
	strangers  strangers
	counts     Counts
	told       Counts    // counts when the last gap was reported
	writeBegan time.Time // start of the write in progress; zero between writes
	err        error     // error from the last write
}

// Counts holds the number of events by outcome since the Log was created.
type Counts struct {
	Written    uint64 `json:"written"`
	Lost       uint64 `json:"lost"`       // dropped because the backlog was full
	Suppressed uint64 `json:"suppressed"` // rejected requests from unknown callers, dropped by the rate limit
}

// Status describes the health of a Log.
type Status struct {
	Counts
	Error string `json:"error,omitempty"` // why the log cannot be written
}

// New starts a log that writes to out until Close.
func New(out io.Writer, c Config) *Log {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Now == nil {
		c.Now = time.Now //nolint:forbidigo // the default of the injected clock
	}
	l := &Log{config: c, out: out, wake: make(chan struct{}, 1), closing: make(chan struct{}), closed: make(chan struct{})}
	l.delay = time.NewTimer(dataDelay)
	l.delay.Stop()
	go l.run()
	return l
}

// Takes reports whether an event of this kind would be logged, so that a caller can avoid building it needlessly.
func (l *Log) Takes(data, refused bool) bool {
	return l != nil && (!data || refused || l.config.Data)
}

// Record logs an event. It neither retains e nor waits for the disk.
func (l *Log) Record(e *Event) {
	refused := e.ErrorCode != ""
	if !l.Takes(e.Data, refused) || refused && e.Identity.Type == Unknown && !l.admitStranger(e.Address) {
		return
	}
	line, room := e.appendLine(bufpool.Get(usualLine)), maxBacklog
	defer bufpool.Put(line)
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
	switch {
	case l.err != nil: // the write is retried after retryEvery
	case e.Data && !refused && len(l.backlog) < dataBatch:
		if !l.delaying {
			l.delaying = true
			l.delay.Reset(dataDelay)
		}
	default:
		select {
		case l.wake <- struct{}{}:
		default: // a wake-up is already pending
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

// Status returns the log's counters and current error, or nil for a nil Log.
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

// Close writes out the backlog, waiting at most until ctx is done. It must not be called twice.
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
		case <-l.delay.C:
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

// flush writes the backlog and reports whether it succeeded. Unwritten lines stay in the backlog.
func (l *Log) flush() bool {
	l.mu.Lock()
	l.delay.Stop()
	l.delaying = false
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
	l.backlog, l.writeBegan, l.err = dropWritten(l.backlog, n), time.Time{}, err
	l.mu.Unlock()

	switch {
	case err != nil && !failing:
		l.config.Logger.Error("audit log is not being written; requests are served all the same", "err", err)
	case err == nil && failing:
		l.config.Logger.Info("audit log is being written again")
	}
	return err == nil
}

// dropWritten removes the first n bytes of a backlog.
func dropWritten(backlog []byte, n int) []byte {
	if n > 0 && cap(backlog) > keptBacklog {
		return append([]byte(nil), backlog[n:]...)
	}
	return backlog[:copy(backlog, backlog[n:])]
}

// noteGap appends an EventsOmitted event that counts the events dropped since the previous gap, and reports whether any
// were dropped.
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
	l.backlog, l.told = gap.appendLine(l.backlog), l.counts
	return true
}

func countLines(text []byte) uint64 { return uint64(bytes.Count(text, []byte{'\n'})) }

// Per-second limits on logging rejected requests from unknown callers. Without them, anyone who can reach a port could
// fill the log.
const (
	maxPerStranger = 10
	maxStrangers   = 100
)

// strangers counts the rejected requests from unknown callers in the current second, by address.
type strangers struct {
	second   int64
	refusals map[string]int
}

// admit reports whether another rejected request from address may be logged.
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
