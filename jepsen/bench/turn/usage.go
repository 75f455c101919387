package turn

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"holdfast.internal/internal/lib/ctxtime"
)

// Saturated is the CPU utilization above which throughput is considered limited by the CPU rather than by waiting.
const Saturated = 0.85

// tick is the unit of /proc/stat, USER_HZ.
const tick = 10 * time.Millisecond

// Usage describes the machine's CPU usage over an interval.
type Usage struct {
	Elapsed time.Duration
	Busy    float64         // utilization of all cores by any process, from 0 to 1
	Others  float64         // fraction of all cores used by neither this process nor a watched one
	Own     time.Duration   // CPU time of this process, which generates the load
	CPU     []time.Duration // CPU time of each watched process
}

// TotalCPU returns the CPU time of all watched processes.
func (u Usage) TotalCPU() (sum time.Duration) {
	for _, cpu := range u.CPU {
		sum += cpu
	}
	return sum
}

// Idle measures the CPU usage of the given processes for d, without generating any load.
func Idle(ctx context.Context, pids []int, d time.Duration) (Usage, error) {
	return watch(pids, func() error {
		ctxtime.Sleep(ctx, d)
		return context.Cause(ctx)
	})
}

func watch(pids []int, work func() error) (Usage, error) {
	ours := append(slices.Clip(pids), os.Getpid())
	before, err := readCounters(ours)
	if err != nil {
		return Usage{}, err
	}
	if err := work(); err != nil {
		return Usage{}, err
	}
	after, err := readCounters(ours)
	if err != nil {
		return Usage{}, err
	}
	u := after.since(before)
	u.CPU, u.Own = u.CPU[:len(pids)], u.CPU[len(pids)]
	return u, nil
}

type counters struct {
	at        time.Time
	busy, all int64 // busy and total ticks, summed over all cores
	cpu       []time.Duration
}

func (c counters) since(before counters) Usage {
	busy, all := time.Duration(c.busy-before.busy)*tick, time.Duration(max(c.all-before.all, 1))*tick
	u := Usage{Elapsed: c.at.Sub(before.at), Busy: float64(busy) / float64(all)}
	for i := range c.cpu {
		u.CPU = append(u.CPU, c.cpu[i]-before.cpu[i])
	}
	u.Others = float64(max(busy-u.TotalCPU(), 0)) / float64(all)
	return u
}

func readCounters(pids []int) (counters, error) {
	c := counters{at: time.Now()}
	stat, err := os.ReadFile("/proc/stat")
	if err == nil {
		c.busy, c.all, err = parseTicks(string(stat))
	}
	if err != nil {
		return c, fmt.Errorf("read CPU utilization, which requires Linux: %w", err)
	}
	for _, pid := range pids {
		// Read the clock that clock_getcpuclockid(3) would return. The ticks in /proc are too coarse for an idle node.
		var used unix.Timespec
		if err := unix.ClockGettime(int32(^pid<<3|2), &used); err != nil {
			return c, fmt.Errorf("read CPU time of process %d, which may have exited: %w", pid, err)
		}
		c.cpu = append(c.cpu, time.Duration(used.Nano()))
	}
	return c, nil
}

// parseTicks parses the first line of /proc/stat. I/O wait and steal time do not count as busy.
func parseTicks(stat string) (busy, all int64, err error) {
	var user, nice, system, idle, iowait, irq, softirq, steal int64
	_, err = fmt.Sscanf(stat, "cpu %d %d %d %d %d %d %d %d", &user, &nice, &system, &idle, &iowait, &irq, &softirq, &steal)
	busy = user + nice + system + irq + softirq
	return busy, busy + idle + iowait + steal, err
}
