package work

import (
	"testing"
	"time"
	"unsafe"
)

// beforeSuspend returns what time.Now would have returned just before the machine was suspended for d. The monotonic
// clock stops during a suspend. Package time cannot construct such a value, hence the use of unsafe.
func beforeSuspend(t *testing.T, d time.Duration) time.Time {
	then := time.Now().Add(-d)
	(*[2]int64)(unsafe.Pointer(&then))[1] += int64(d)
	if time.Since(then).Abs() > d/2 || time.Since(then.Round(0)) < d/2 {
		t.Fatal("the layout of time.Time has changed")
	}
	return then
}

func TestVisibilityTimeoutExpiresWhileTheMachineIsSuspended(t *testing.T) {
	d := &delivery{run: &run{Worker: New(nil, "q", nil, Options{})}}
	for timeout, want := range map[time.Duration]bool{time.Hour: true, 3 * time.Hour: false} {
		if d.hiddenFor(beforeSuspend(t, 2*time.Hour), timeout); d.expired() != want {
			t.Errorf("timeout of %v after two hours: got expired %t, want %t", timeout, !want, want)
		}
	}
}
