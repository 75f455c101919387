package turn

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/bench"
)

// headStart is how long a background load runs alone, so that the measured steps never find the nodes idle.
const headStart = slice / 10

// background accumulates the throughput of a contender's background load.
type background struct {
	messages atomic.Int64
	elapsed  time.Duration
}

// during repeats each step in its own goroutine from before work starts until it returns, and waits for the last
// steps, so that they do not spill into another contender's slice. A failed step cancels work.
func (b *background) during(ctx context.Context, steps []bench.Step, work func(context.Context) error) error {
	if len(steps) == 0 {
		return work(ctx)
	}
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var done atomic.Bool
	var group sync.WaitGroup
	start := time.Now()
	for _, step := range steps {
		group.Go(func() {
			for !done.Load() && ctx.Err() == nil {
				n, err := step(ctx)
				if err != nil {
					fail(err)
				}
				b.messages.Add(int64(n))
			}
		})
	}
	ctxtime.Sleep(ctx, headStart)
	if err := work(ctx); err != nil {
		fail(err)
	}
	done.Store(true)
	group.Wait()
	b.elapsed += time.Since(start)
	return context.Cause(ctx)
}

// rate returns messages per second, or 0 without a background load.
func (b *background) rate() float64 { return float64(b.messages.Load()) / max(b.elapsed, 1).Seconds() }
