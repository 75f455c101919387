// Package ctxtime has waits that end early when a context is done.
package ctxtime

import (
	"context"
	"time"
)

// Sleep waits for d. It returns false as soon as ctx is done.
func Sleep(ctx context.Context, d time.Duration) bool {
	return AwaitTick(ctx, time.After(d)) && ctx.Err() == nil
}

// AwaitTick waits for the next tick, and returns false if ctx is done first. Background loops prefer it to Sleep,
// because tickers that start together wake the process once, whereas sleeps drift apart.
func AwaitTick(ctx context.Context, ticks <-chan time.Time) bool {
	select {
	case <-ticks:
		return true
	case <-ctx.Done():
		return false
	}
}
