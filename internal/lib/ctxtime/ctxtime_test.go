package ctxtime

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestSleepEndsWithTheContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		start := time.Now()
		if ok := Sleep(ctx, 2*time.Second); !ok || time.Since(start) != 2*time.Second {
			t.Errorf("before the deadline: got %t after %v, want true after 2s", ok, time.Since(start))
		}
		if ok := Sleep(ctx, 2*time.Second); ok || time.Since(start) != 3*time.Second {
			t.Errorf("across the deadline: got %t after %v, want false after 3s", ok, time.Since(start))
		}
		for range 100 { // select chooses at random between an expired timer and a done context
			if Sleep(ctx, 0) {
				t.Fatal("after the deadline: got true, want false")
			}
		}
	})
}
