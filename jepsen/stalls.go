package jepsen

import (
	"context"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/history"
)

// stallTick is how long the harness sleeps to see whether it wakes in time.
const stallTick = 50 * time.Millisecond

// watchStalls records when the harness oversleeps, until ctx ends: no node is blamed for
// being late on a machine that stands still.
func watchStalls(ctx context.Context, recorder *history.Recorder) {
	for last := recorder.Now(); ctxtime.Sleep(ctx, stallTick); {
		now := recorder.Now()
		if late := now - last - stallTick; late > 2*stallTick {
			recorder.Stall(late)
		}
		last = now
	}
}
