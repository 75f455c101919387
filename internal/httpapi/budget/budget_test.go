package budget

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func mustLease(t *testing.T, b *Budget, size int) *Lease {
	t.Helper()
	l := b.Lease()
	if !l.TryResize(size) {
		t.Fatalf("a lease of %d bytes was rejected with %d in use", size, b.Used())
	}
	return l
}

// resizeLater starts a Resize, and returns a function that reports whether it has succeeded.
func resizeLater(t *testing.T, l *Lease, size int) (granted func() bool) {
	var done atomic.Bool
	go func() { done.Store(l.Resize(t.Context(), size) == nil) }()
	synctest.Wait()
	return func() bool {
		synctest.Wait()
		return done.Load()
	}
}

func TestOnlyOneLeaseOverdraws(t *testing.T) {
	b := New(100)
	mustLease(t, b, 60)
	large := mustLease(t, b, 500)
	if b.Lease().TryResize(41) {
		t.Error("a second lease overdrew the budget")
	}
	mustLease(t, b, 40)
	large.Release()
	large.Release()
	if got := b.Used(); got != 100 {
		t.Errorf("got %d bytes in use, want 100", got)
	}
	mustLease(t, b, 500)
}

func TestSetBlocksTheOverdraft(t *testing.T) {
	b := New(100)
	b.Lease().Set(101)
	if b.Lease().TryResize(1) {
		t.Error("a lease was granted although the budget is exceeded")
	}
}

func TestSmallLeasePassesLargeWaiter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(100)
		mustLease(t, b, 60)
		overdrawn := mustLease(t, b, 60)
		older, newer := b.Lease(), b.Lease()
		newerGranted, olderGranted := resizeLater(t, newer, 60), resizeLater(t, older, 60)
		mustLease(t, b, 10)
		if olderGranted() || newerGranted() {
			t.Fatal("a lease that does not fit was granted")
		}
		overdrawn.Release()
		if !olderGranted() || newerGranted() {
			t.Errorf("granted: older %v, newer %v; want only the older", olderGranted(), newerGranted())
		}
	})
}

func TestCanceledResizeChangesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(100)
		l, overdrawn := mustLease(t, b, 50), mustLease(t, b, 200)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := l.Resize(ctx, 150); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want a timeout", err)
		}
		overdrawn.Release()
		if got := b.Used(); got != 50 {
			t.Errorf("got %d bytes in use, want 50", got)
		}
	})
}

// A deadlock would make synctest panic.
func TestGrowingLeasesAllFinishWithinTheBound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit, largest = 100, 150
		b := New(limit)
		var wg sync.WaitGroup
		for seed := range uint64(200) {
			wg.Go(func() {
				random, l := rand.New(rand.NewPCG(seed, 0)), b.Lease()
				defer l.Release()
				for size, final := 1, random.IntN(largest); size <= final; size += 1 + random.IntN(20) {
					if err := l.Resize(t.Context(), size); err != nil || b.Used() > limit+largest {
						t.Errorf("got %v with %d bytes in use", err, b.Used())
					}
					time.Sleep(time.Duration(random.IntN(10)) * time.Millisecond)
				}
			})
		}
		wg.Wait()
		if got := b.Used(); got != 0 {
			t.Errorf("got %d bytes in use at the end", got)
		}
	})
}

func TestWatchAbortsOnlyStalledClientsUnderContention(t *testing.T) {
	for _, tt := range []struct {
		name   string
		period func(t *testing.T, b *Budget, l *Lease) // runs at the start of each period
		want   int32
	}{
		{"no contention", func(*testing.T, *Budget, *Lease) {}, 0},
		{"a waiter", func(t *testing.T, b *Budget, _ *Lease) { resizeLater(t, b.Lease(), 1) }, 1},
		{"a trickle", func(_ *testing.T, b *Budget, l *Lease) { b.Lease().TryResize(1); l.Progress(minProgress - 1) }, 1},
		{"progress", func(_ *testing.T, b *Budget, l *Lease) { b.Lease().TryResize(1); l.Progress(minProgress) }, 0},
		{"unwatched", func(_ *testing.T, b *Budget, l *Lease) { b.Lease().TryResize(1); l.Unwatch() }, 0},
		{"waiting itself", func(t *testing.T, _ *Budget, l *Lease) {
			ctx, cancel := context.WithTimeout(t.Context(), 2*stallPeriod)
			defer cancel()
			l.Resize(ctx, 200)
		}, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := New(100)
				l := mustLease(t, b, 100)
				mustLease(t, b, 1)
				var aborts atomic.Int32
				l.Watch(func() { aborts.Add(1) })
				time.Sleep(time.Millisecond)
				for range 3 {
					tt.period(t, b, l)
					time.Sleep(stallPeriod)
				}
				l.Release()
				if got := aborts.Load(); got != tt.want {
					t.Errorf("got %d aborts, want %d", got, tt.want)
				}
			})
		})
	}
}
