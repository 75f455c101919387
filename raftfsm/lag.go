package raftfsm

import (
	"time"

	"holdfast.internal/pure/fields"
)

// NoteLag records how far cluster time is behind the wall clocks. Apply has no use for
// it: it is kept for the first leader after all nodes have stopped.
type NoteLag struct{ Milliseconds uint32 }

func noteLagFields(f *fields.Walk, c NoteLag) NoteLag {
	c.Milliseconds = f.U32(c.Milliseconds)
	return c
}

// Lag is that of the newest NoteLag.
func (v View) Lag() time.Duration { return time.Duration(v.state.lag.Milliseconds) * time.Millisecond }
