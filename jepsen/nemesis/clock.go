package nemesis

import (
	"context"
	"time"
)

func (in *injection) jumpClock(ctx context.Context) error {
	by := pick(in.random, time.Second, 10*time.Second, time.Minute, 10*time.Minute, time.Hour)
	in.note("%v ahead, then behind", by)
	return in.swingClock(ctx, by, in.step.Hold/2)
}

func (in *injection) strobeClock(ctx context.Context) error {
	return in.swingClock(ctx, time.Second, 200*time.Millisecond)
}

func (in *injection) outrunSignatures(ctx context.Context) error {
	return in.swingClock(ctx, 20*time.Minute, in.step.Hold)
}

// swingClock alternately sets the target's wall clock ahead and behind by the given offset, switching every turn.
func (in *injection) swingClock(ctx context.Context, by, turn time.Duration) error {
	in.undo.push(func() error { return unlessGone(in.target.SkewClock(0)) })
	return in.alternate(ctx, turn, turn, func(ahead bool) error {
		if ahead {
			return in.target.SkewClock(by)
		}
		return in.target.SkewClock(-by)
	})
}
