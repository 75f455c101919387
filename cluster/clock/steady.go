package clock

import (
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// Steady is BootTime, which knows no steps and counts the time that the
// machine was suspended. Reading it takes a system call; so in between it goes by
// Go's monotonic clock, which stops while the machine is suspended, and looks
// for a suspension every steadyEvery.
type Steady struct {
	began  time.Time    // read for its monotonic part
	looked atomic.Int64 // when BootTime was read, in monotonic ns since began
	ahead  atomic.Int64 // ns that it is ahead of monotonic ns since began; never falls
}

const steadyEvery = 10 * time.Millisecond

// NewSteady makes one.
func NewSteady() *Steady {
	c := &Steady{began: time.Now()} //nolint:forbidigo // only the monotonic part counts
	c.look()
	return c
}

// Elapsed is the time since the machine started.
func (c *Steady) Elapsed() time.Duration {
	run := c.monotonic()
	looked := c.looked.Load()
	if run-looked >= int64(steadyEvery) && c.looked.CompareAndSwap(looked, run) {
		c.look()
	}
	return time.Duration(run + c.ahead.Load())
}

// look takes in the time that the machine was suspended. The monotonic clock is
// read last, so that a delay between the readings is never taken for one.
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

// BootTime is the time since the machine started, including the time that it was suspended.
func BootTime() time.Duration {
	var ts unix.Timespec
	if err := unix.ClockGettime(bootClock, &ts); err != nil {
		panic("cluster: read the time since boot: " + err.Error()) // every system that Go supports has the clock
	}
	return time.Duration(ts.Nano())
}
