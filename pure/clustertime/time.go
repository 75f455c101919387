// Package clustertime defines the time type of the replicated state.
package clustertime

import (
	"math"
	"time"

	"holdfast.internal/pure/fields"
)

// Time is an instant of cluster time, in milliseconds since the Unix epoch. The leader stamps every log entry with
// cluster time, which never decreases.
type Time int64

// Add returns t+d, with d truncated to whole milliseconds.
func (t Time) Add(d time.Duration) Time { return t + Time(d.Milliseconds()) }

// Sub returns the duration t-u.
func (t Time) Sub(u Time) time.Duration { return time.Duration(t-u) * time.Millisecond }

// WindowEnd returns the end of a visibility timeout, delay or deduplication window of length d that begins at t.
// Cluster time may run 500 ppm fast, so the window is padded by d/1000 plus a millisecond and never ends early in real
// time. If d is not positive, WindowEnd returns t.
func (t Time) WindowEnd(d time.Duration) Time {
	if d <= 0 {
		return t
	}
	return t.Add(d + d/1000 + time.Millisecond)
}

// Never is later than any real time.
const Never Time = math.MaxInt64

// latest is the largest time that Walk decodes, so that arithmetic on times cannot overflow.
const latest Time = 1 << 60

// Walk encodes or decodes a time in a snapshot. Such a time is never negative.
func (t Time) Walk(f *fields.Walk) Time { return fields.UpTo(f, t, latest) }
