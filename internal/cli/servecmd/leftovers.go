package servecmd

import (
	"log/slog"
	"sync"
)

// leftovers are the files that a node removes at its end, which may come on any goroutine.
type leftovers struct {
	mu       sync.Mutex
	removals []func() error
}

func (l *leftovers) add(remove func() error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.removals = append(l.removals, remove)
}

// remove removes them, in the order in which they were added. A nil l has none.
func (l *leftovers) remove(log *slog.Logger) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, remove := range l.removals {
		if err := remove(); err != nil {
			log.Warn("failed to remove a temporary file", "err", err)
		}
	}
	l.removals = nil
}
