package cluster

import (
	"errors"
	"fmt"
	"math"
	"syscall"
	"testing"
	"time"
)

// blockThread blocks the OS thread for d, as an fsync does. Go's timers are not used because they can fire a
// millisecond late.
func blockThread(d time.Duration) {
	left := syscall.NsecToTimespec(int64(d))
	for errors.Is(syscall.Nanosleep(&left, &left), syscall.EINTR) {
		continue
	}
}

// BenchmarkSlowDisks runs the scenario of TestSendWaitsForOneSlowDisk in real time, over loopback. Run it with -cpu 6:
// the nodes share one Go runtime, in which a blocked thread holds on to its processor for a while.
func BenchmarkSlowDisks(b *testing.B) {
	for _, overlap := range []bool{false, true} {
		b.Run(fmt.Sprint("overlap=", overlap), func(b *testing.B) {
			leader, _ := startOnLoopback(b, func() Config { return Config{InMemory: onSlowDisk(overlap, blockThread), Memory: 1 << 40} })
			createQueue(b, leader)
			if c := leader.group.groupCommitter; !overlap { // the baseline also runs without a commit delay
				c.mu.Lock()
				c.commitDelay.skip = math.MaxInt
				c.mu.Unlock()
			}
			for _, publishers := range []int{1, 64} {
				b.Run(fmt.Sprint("publishers=", publishers), func(b *testing.B) {
					before := leader.Metrics()
					median, rate := timeSends(b, leader, publishers, b.N)
					m := leader.Metrics()
					b.ReportMetric(float64(median.Microseconds()), "p50-µs")
					b.ReportMetric(rate, "messages/s")
					b.ReportMetric(float64(m.Commands-before.Commands)/float64(m.Entries-before.Entries), "commands/entry")
				})
			}
		})
	}
}
