// Package turn times one benchmark run (a "turn") of a comparison in the same way for every protocol, and records the
// machine's CPU usage during the run. It relies on Linux's CPU time accounting.
package turn

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"holdfast.internal/jepsen/bench"
)

// Turn configures one timed run of a load.
type Turn struct {
	Duration time.Duration
	PIDs     []int   // processes whose CPU time is measured
	Pace     float64 // steps per second over all connections; 0 means as fast as possible
}

// Result holds the measurements of one turn.
type Result struct {
	Usage
	Messages int
	P50, P99 time.Duration // latency percentiles of a step
}

// Rate returns messages per second.
func (r Result) Rate() float64 { return float64(r.Messages) / r.Elapsed.Seconds() }

// Cost returns the CPU time that process i spent per message, in microseconds.
func (r Result) Cost(i int) float64 { return Microseconds(r.CPU[i]) / float64(r.Messages) }

// Run repeats each step in its own goroutine, first for a warm-up of a tenth of the duration, during which connections
// open, and then for the measured duration. Any failed step fails the turn.
func (t Turn) Run(ctx context.Context, steps []bench.Step) (Result, error) {
	if err := t.warmUp(ctx, steps); err != nil {
		return Result{}, err
	}
	var messages int
	var latencies []time.Duration
	usage, err := watch(t.PIDs, func() (err error) {
		messages, latencies, err = t.repeat(ctx, steps, t.Duration)
		return err
	})
	if err != nil {
		return Result{}, err
	}
	return newResult(usage, messages, latencies)
}

func newResult(u Usage, messages int, latencies []time.Duration) (Result, error) {
	if messages == 0 {
		return Result{}, errors.New("no message succeeded")
	}
	slices.Sort(latencies)
	return Result{Usage: u, Messages: messages, P50: latencies[len(latencies)/2], P99: latencies[len(latencies)*99/100]}, nil
}

func (t Turn) warmUp(ctx context.Context, steps []bench.Step) error {
	_, _, err := t.repeat(ctx, steps, t.Duration/10)
	return err
}

// repeat runs each step in its own goroutine, at least once and until d has elapsed.
func (t Turn) repeat(ctx context.Context, steps []bench.Step, d time.Duration) (messages int, latencies []time.Duration, err error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var gap time.Duration
	if t.Pace > 0 {
		gap = time.Duration(float64(time.Second) / t.Pace)
	}
	var mu sync.Mutex
	var group sync.WaitGroup
	start := time.Now()
	for i, step := range steps {
		group.Go(func() {
			s := schedule{next: start.Add(time.Duration(i) * gap), interval: time.Duration(len(steps)) * gap}
			var moved int
			var took []time.Duration
			for ctx.Err() == nil && (len(took) == 0 || time.Since(start) < d) {
				began := s.await()
				n, err := step(ctx)
				if err != nil {
					fail(err)
				}
				moved, took = moved+n, append(took, time.Since(began))
			}
			mu.Lock()
			defer mu.Unlock()
			messages, latencies = messages+moved, append(latencies, took...)
		})
	}
	group.Wait()
	return messages, latencies, context.Cause(ctx)
}

// schedule paces the steps of one connection. With a zero interval, each step is due immediately.
type schedule struct {
	next     time.Time
	interval time.Duration
}

// await waits until the next step is due, and returns the time from which its latency is measured. A step delayed by an
// earlier response is measured from its due time; otherwise a stall would affect only one step (coordinated omission).
// Timer lateness is not the broker's fault, and is excluded.
func (s *schedule) await() time.Time {
	if s.interval == 0 {
		return time.Now()
	}
	due := s.next
	s.next = due.Add(s.interval)
	if wait := time.Until(due); wait > 0 {
		time.Sleep(wait)
		return time.Now()
	}
	return due
}

// Median returns the median of values. For an even count, it returns the lower of the two middle values.
func Median[T cmp.Ordered](values []T) T {
	return slices.Sorted(slices.Values(values))[(len(values)-1)/2]
}

// InterpolatedMedian returns the middle value, or the mean of the two middle values.
func InterpolatedMedian(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// Microseconds returns d in fractional microseconds.
func Microseconds(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }

// Order returns the running order for a round. It rotates the list, so that each round starts with the next element.
func Order[T any](all []T, round int) []T {
	first := round % len(all)
	return slices.Concat(all[first:], all[:first])
}
