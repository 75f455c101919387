package servecmd

import (
	"log/slog"
	"sync"
)

// leftovers lists the files to remove when the node exits. Any goroutine may trigger the exit.
type leftovers struct {
	mu       sync.Mutex
	removals []func() error
}

func (l *leftovers) add(remove func() error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.removals = append(l.removals, remove)
}

// remove deletes the files in the order in which they were added. It does nothing if l is nil.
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
