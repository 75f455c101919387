package cluster

import (
	"context"
	"fmt"
	"time"
)

const (
	// stallLimit is how long one write of the log or vote may take before the process exits. A leader whose disk hangs
	// would otherwise keep its role and acknowledge nothing.
	stallLimit = 10 * time.Second

	// leaderStallLimit replaces stallLimit on a leader if the other members can elect a new one.
	leaderStallLimit = 5 * time.Second

	watchEvery = 250 * time.Millisecond
)

// watchdog terminates the process when the Raft log or vote cannot be written. Its goroutine does no disk I/O, so it
// keeps running even if all other goroutines hang.
type watchdog struct {
	fatal       func(code int, err error)
	elapsed     func() time.Duration
	busy        func() time.Duration // returns how long the current disk write has been running
	tick        func()               // called every watchEvery
	replaceable func() bool          // reports whether this node leads and the others could elect a new leader
	failures    chan error

	ticked time.Duration // value of elapsed at the last check
	paused time.Duration // how long the process was paused during the current write
}

func newWatchdog(fatal func(int, error), elapsed func() time.Duration) *watchdog {
	return &watchdog{fatal: fatal, elapsed: elapsed, failures: make(chan error, 1), ticked: elapsed()}
}

// failed reports the first failed write or fsync, or detected corruption, to the watchdog. It never blocks.
func (w *watchdog) failed(err error) {
	select {
	case w.failures <- err:
	default:
	}
}

func (w *watchdog) run(ctx context.Context) {
	ticker := time.NewTicker(watchEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case err := <-w.failures:
			w.fatal(logErrorCode(err), fmt.Errorf("access log store: %w", err))
			return
		case <-ticker.C:
			w.tick()
			if stall := w.stall(); stall > stallLimit || stall > leaderStallLimit && w.replaceable() {
				w.fatal(ExitStall, fmt.Errorf("a write of the log or the vote has been blocked for %s", stall))
				return
			}
		}
	}
}

// stall returns how long the current disk write has been blocked. It excludes time in which the process or the machine
// was paused, because the disk may have completed the write meanwhile.
func (w *watchdog) stall() time.Duration {
	now, busy := w.elapsed(), w.busy()
	gap := now - w.ticked
	w.ticked = now
	if busy <= gap { // the current write began after the last check
		w.paused = 0
	}
	if gap > 2*watchEvery {
		w.paused += gap - watchEvery
	}
	w.paused = min(w.paused, busy) // the write may have begun after the pause
	return busy - w.paused
}
