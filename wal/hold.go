package wal

import (
	"fmt"
	"maps"
	"slices"
)

// Held is a point-in-time view of a body store. Snapshots do not free its bodies until Release is called. It is safe
// for concurrent use.
type Held struct {
	pin     func(number uint64) (func() ([]byte, error), bool)
	release func()
}

// Hold returns a view of all current bodies, on disk and in memory, without copying them.
func (s *Segments) Hold() *Held {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := &Segments{
		open: new(*s.open), closed: slices.Clone(s.closed), list: slices.Clone(s.list),
		repaired: repairs{bodies: maps.Clone(s.repaired.bodies)},
	}
	s.holdLocked(now.list)
	return &Held{pin: now.Pin, release: func() { s.release(now.list) }}
}

// Hold returns a view of all current bodies, without copying them.
func (b *Bodies) Hold() *Held {
	b.mu.RLock()
	defer b.mu.RUnlock()
	now := &Bodies{open: new(*b.open), closed: slices.Clone(b.closed)}
	return &Held{pin: now.Pin, release: func() {}}
}

// Read returns the body with that number, or ErrDamagedBody if it is corrupt.
func (h *Held) Read(number uint64) ([]byte, error) {
	read, found := h.pin(number)
	if !found {
		return nil, fmt.Errorf("read body %d: %w", number, errNotStored)
	}
	return read()
}

// Release allows the bodies to be freed. Call it once, after the last Read.
func (h *Held) Release() { h.release() }
