package eventlog

import (
	"context"
	"sync"
	"time"
)

const (
	// reminderLook is the interval between checks for pending warnings.
	reminderLook = time.Second

	// reminderPause is the minimum time between two warnings for the same key.
	reminderPause = time.Minute
)

// reminders logs a warning at most once a minute per key. It logs from its own goroutine, because the goroutine that
// applies Raft entries must not block on log output.
type reminders[K comparable] struct {
	elapsed func() time.Duration
	leads   func() bool // only the leader warns: all nodes see the same events, and again on log replay
	warn    func(K)

	mu      sync.Mutex
	pending map[K]struct{}      // keys that await a warning
	warned  map[K]time.Duration // time of the last warning for each key
}

// add schedules a warning, but only on a serving leader, which has finished replaying old log entries.
func (r *reminders[K]) add(thing K) {
	if !r.leads() {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.pending == nil {
		r.pending, r.warned = map[K]struct{}{}, map[K]time.Duration{}
	}
	r.pending[thing] = struct{}{}
}

func (r *reminders[K]) run(ctx context.Context) {
	ticker := time.NewTicker(reminderLook)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		for _, thing := range r.due() {
			r.warn(thing)
		}
	}
}

// due clears the pending keys, and returns those that have had no warning within reminderPause.
func (r *reminders[K]) due() (things []K) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.elapsed()
	for thing, at := range r.warned {
		if now-at >= reminderPause {
			delete(r.warned, thing)
		}
	}
	for thing := range r.pending {
		if _, lately := r.warned[thing]; !lately {
			things = append(things, thing)
			r.warned[thing] = now
		}
	}
	clear(r.pending)
	return things
}
