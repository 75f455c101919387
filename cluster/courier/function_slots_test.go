package courier

import (
	"context"
	"sync"
	"testing"
	"time"

	"holdfast.internal/sns"
)

// withFunction runs a test with a subscription to function f, whose concurrency is 1 and whose
// calls take a second.
func withFunction(t *testing.T, test func(t *testing.T, l *leader, f *hook)) {
	t.Helper()
	withLeader(t, func(t *testing.T, l *leader) {
		l.set("lambda", "f=http://127.0.0.1/f")
		l.set("lambda-concurrency", "1")
		test(t, l, l.subscribeTo(sns.Lambda, functionARN+"f", response{200, time.Second}))
	})
}

func TestDeliveriesTakeTurnsWithOtherCallersOfAFunction(t *testing.T) {
	withFunction(t, func(t *testing.T, l *leader, f *hook) {
		l.publish(100)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var calls [2]int
		var others sync.WaitGroup
		for i := range calls {
			others.Go(func() {
				for ; ; calls[i]++ {
					release, err := l.config.FunctionSlots.Acquire(ctx, "f", 1)
					if err != nil {
						return
					}
					before := len(f.record())
					time.Sleep(time.Second)
					if f.takePeak(); f.takePeak() != 0 || len(f.record()) != before {
						t.Error("a delivery overlaps with another call")
					}
					release()
				}
			})
		}
		others.Wait()
		for _, n := range []int{len(f.record()), calls[0], calls[1]} {
			if n < 19 || n > 22 {
				t.Fatalf("%d deliveries and %v other calls in a minute, want 20 each", len(f.record()), calls)
			}
		}
		time.Sleep(2 * time.Minute)
		equal(t, "deliveries", len(f.record()), 100)
	})
}

func TestPauseTakesEffectWhileWaitingForAFunctionSlot(t *testing.T) {
	withFunction(t, func(t *testing.T, l *leader, f *hook) {
		release, _ := l.config.FunctionSlots.TryAcquire("f", 1)
		l.publish(1)
		time.Sleep(time.Minute)
		l.do(sns.PauseSubscription{Subscription: f.key, Paused: true})
		release()
		time.Sleep(time.Minute)
		equal(t, "deliveries", len(f.record()), 0)
		_, free := l.config.FunctionSlots.TryAcquire("f", 1)
		equal(t, "the slot is free", free, true)
	})
}

func TestFunctionSlotIsReleasedAtTheEndOfATerm(t *testing.T) {
	withFunction(t, func(t *testing.T, l *leader, f *hook) {
		release, _ := l.config.FunctionSlots.TryAcquire("f", 1)
		l.publish(1)
		time.Sleep(time.Minute)
		l.leaseless.Store(true)
		release()
		time.Sleep(time.Minute)
		l.stop()
		l.leaseless.Store(false)
		l.start()
		time.Sleep(time.Minute)
		equal(t, "deliveries", len(f.record()), 1)
	})
}
