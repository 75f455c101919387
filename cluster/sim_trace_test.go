package cluster

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"
)

// simResult is a seed's result. The seed's process prints it as its last line, in JSON after simResultPrefix.
type simResult struct {
	Violation string // empty if the seed passed
	Virtual   time.Duration
	Reached   map[string]int
	Maxima    map[string]int64
}

const simResultPrefix = "result: "

// simStats holds a run's coverage statistics. It has its own lock, so it can be used with or without simWorld.mu.
type simStats struct {
	mu      sync.Mutex
	reached map[string]int
	maxima  map[string]int64
}

func newSimStats() *simStats { return &simStats{reached: map[string]int{}, maxima: map[string]int64{}} }

// reach counts that the run has reached the named state, for the coverage summary.
func (w *simWorld) reach(state string) {
	w.stats.mu.Lock()
	defer w.stats.mu.Unlock()
	w.stats.reached[state]++
}

// measure records a value whose maximum the summary shows.
func (w *simWorld) measure(name string, value int64) {
	w.stats.mu.Lock()
	defer w.stats.mu.Unlock()
	w.stats.maxima[name] = max(w.stats.maxima[name], value)
}

// tracef adds a line to the trace. It is not buffered, so that a panic loses nothing.
func (w *simWorld) tracef(format string, args ...any) {
	fmt.Fprintf(os.Stdout, "%10.6f %s\n", w.now().Seconds(), fmt.Sprintf(format, args...))
}

// failf reports a violation. It may be called from any goroutine, and does not return.
func (w *simWorld) failf(format string, args ...any) { w.exit(fmt.Sprintf(format, args...)) }

// exit prints the result and exits the process. The synctest bubble cannot end normally, because the goroutines of a
// node whose disk has failed block forever.
func (w *simWorld) exit(violation string) {
	w.stats.mu.Lock()
	result, _ := json.Marshal(simResult{violation, w.now(), w.stats.reached, w.stats.maxima})
	fmt.Fprintf(os.Stdout, "%s%s\n", simResultPrefix, result)
	os.Exit(0)
}

// logger returns a logger that writes to the trace until the process crashes.
func (p *simProcess) logger() *slog.Logger {
	options := &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey || a.Key == "pid" {
			return slog.Attr{}
		}
		return a
	}}
	if *simDebug {
		options.Level = slog.LevelDebug
	}
	return slog.New(slog.NewTextHandler(simLogWriter{p}, options))
}

type simLogWriter struct{ *simProcess }

func (l simLogWriter) Write(line []byte) (int, error) {
	if !l.crashed() {
		l.w.tracef("%s: %s", l.name, line[:len(line)-1])
	}
	return len(line), nil
}
