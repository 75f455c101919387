package clock

import (
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// Steady is a cheap version of BootTime, a monotonic clock that includes time in which the machine was suspended.
// BootTime costs a system call, so Steady uses Go's monotonic clock, which stops during a suspend, and compares it with
// BootTime every steadyEvery.
type Steady struct {
	began  time.Time    // origin of the monotonic readings
	looked atomic.Int64 // when BootTime was last read, in monotonic ns since began
	ahead  atomic.Int64 // BootTime minus the monotonic ns since began; never decreases
}

const steadyEvery = 10 * time.Millisecond

// NewSteady returns a Steady that is synchronized with BootTime.
func NewSteady() *Steady {
	c := &Steady{began: time.Now()} //nolint:forbidigo // only the monotonic part counts
	c.look()
	return c
}

// Elapsed returns the time since the machine booted.
func (c *Steady) Elapsed() time.Duration {
	run := c.monotonic()
	looked := c.looked.Load()
	if run-looked >= int64(steadyEvery) && c.looked.CompareAndSwap(looked, run) {
		c.look()
	}
	return time.Duration(run + c.ahead.Load())
}

// look updates c.ahead to include any time that the machine was suspended. It reads Go's monotonic clock last, so that
// a delay between the two readings is never mistaken for a suspend.
func (c *Steady) look() {
	boot := int64(BootTime())
	ahead := boot - c.monotonic()
	for known := c.ahead.Load(); ahead > known; known = c.ahead.Load() {
		if c.ahead.CompareAndSwap(known, ahead) {
			return
		}
	}
}

func (c *Steady) monotonic() int64 {
	return int64(time.Since(c.began)) //nolint:forbidigo // only the monotonic part counts
}

// BootTime returns the time since the machine booted, including time in which it was suspended.
func BootTime() time.Duration {
	var ts unix.Timespec
	if err := unix.ClockGettime(bootClock, &ts); err != nil {
		panic("cluster: read the time since boot: " + err.Error()) // every supported system has this clock
	}
	return time.Duration(ts.Nano())
}
