package raftfsm

import (
	"time"

	"holdfast.internal/pure/fields"
)

// NoteLag records how far cluster time is behind the wall clock. Apply only stores the value, for the first leader
// after a restart of the whole cluster.
type NoteLag struct{ Milliseconds uint32 }

func noteLagFields(f *fields.Walk, c NoteLag) NoteLag {
	c.Milliseconds = f.U32(c.Milliseconds)
	return c
}

// Lag returns the value of the most recent NoteLag command.
func (v View) Lag() time.Duration { return time.Duration(v.state.lag.Milliseconds) * time.Millisecond }
