package clock

import "golang.org/x/sys/unix"

// bootClock is mach_continuous_time, which counts sleep. Go's monotonic clock is
// mach_absolute_time, which runs at the same rate but stops during sleep.
const bootClock = unix.CLOCK_MONOTONIC_RAW
