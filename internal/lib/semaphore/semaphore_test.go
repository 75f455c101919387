package semaphore

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func tryAcquire(t *testing.T, k *Keyed, key string, limit int, want bool) (release func()) {
	t.Helper()
	release, ok := k.TryAcquire(key, limit)
	if ok != want {
		t.Fatalf("TryAcquire(%q, %d): got %v, want %v", key, limit, ok, want)
	}
	return release
}

func TestWaitersAreServedInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var k Keyed
		var order []int
		var waiters sync.WaitGroup
		release := tryAcquire(t, &k, "a", 1, true)
		for i := range 4 {
			waiters.Go(func() {
				release, _ := k.Acquire(t.Context(), "a", 1)
				order = append(order, i)
				time.Sleep(time.Second)
				release()
			})
			synctest.Wait()
		}
		tryAcquire(t, &k, "b", 1, true)()
		release()
		release()
		tryAcquire(t, &k, "a", 1, false)
		waiters.Wait()
		if !slices.Equal(order, []int{0, 1, 2, 3}) || len(k.byKey) != 0 {
			t.Errorf("served %v, and %d keys are left", order, len(k.byKey))
		}
	})
}

func TestLimitCanChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var k Keyed
		first := tryAcquire(t, &k, "a", 1, true)
		granted := make(chan func())
		go func() {
			release, _ := k.Acquire(t.Context(), "a", 1)
			granted <- release
		}()
		synctest.Wait()
		tryAcquire(t, &k, "a", 2, false) // the waiter gets the new slot
		second := <-granted
		first()
		tryAcquire(t, &k, "a", 1, false)
		second()
		tryAcquire(t, &k, "a", 1, true)
	})
}

func TestCanceledWaiterHoldsNothing(t *testing.T) {
	for _, held := range []bool{true, false} {
		var k Keyed
		release := func() {}
		if held {
			release = tryAcquire(t, &k, "a", 1, true)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		_, err := k.Acquire(ctx, "a", 1)
		if release(); !errors.Is(err, context.Canceled) || len(k.byKey) != 0 {
			t.Errorf("held %v: got %v, and %d keys are left", held, err, len(k.byKey))
		}
	}
}
