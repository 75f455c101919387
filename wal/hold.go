package wal

import (
	"fmt"
	"maps"
	"slices"
)

// Held are the bodies of one moment, which snapshots do not free until Release. It is
// safe for concurrent use.
type Held struct {
	pin     func(number uint64) (func() ([]byte, error), bool)
	release func()
}

// Hold keeps all bodies that there are now, on disk and in memory. It copies none.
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

// Hold keeps all bodies that there are now. It copies none.
func (b *Bodies) Hold() *Held {
	b.mu.RLock()
	defer b.mu.RUnlock()
	now := &Bodies{open: new(*b.open), closed: slices.Clone(b.closed)}
	return &Held{pin: now.Pin, release: func() {}}
}

// Read returns a body; the error is ErrDamagedBody if it is not as it was written.
func (h *Held) Read(number uint64) ([]byte, error) {
	read, found := h.pin(number)
	if !found {
		return nil, fmt.Errorf("read body %d: %w", number, errNotStored)
	}
	return read()
}

// Release lets go of the bodies. It is called once, after the last Read.
func (h *Held) Release() { h.release() }
