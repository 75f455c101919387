package fault_test

import (
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// expectSkew checks that a fake broker's wall clock is off by the given amount, within the one-second resolution of the
// Date header.
func expectSkew(t *testing.T, n *fault.Node, by time.Duration) {
	t.Helper()
	before := time.Now()
	wall, _ := clocks(t, n)
	if early, late := before.Add(by).Sub(wall), wall.Sub(time.Now().Add(by)); early > time.Second || late > 0 {
		t.Errorf("by %v: the wall clock says %v, %v after %v", by, wall, time.Since(before), before)
	}
}

// clocks returns a fake broker's wall clock time and its uptime according to its monotonic clock.
func clocks(t *testing.T, n *fault.Node) (wall time.Time, uptime time.Duration) {
	t.Helper()
	response, err := http.Get(n.Endpoint())
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	if wall, err = http.ParseTime(response.Header.Get("Date")); err != nil {
		t.Fatal(err)
	}
	if uptime, err = time.ParseDuration(response.Header.Get("Uptime")); err != nil {
		t.Fatal(err)
	}
	return wall, uptime
}

func TestSkewClockOfOneProcess(t *testing.T) {
	testenv.RequireAll(t) // needs ptrace
	n, other := start(t), start(t)
	_, before := clocks(t, n)
	for _, by := range []time.Duration{time.Hour, -2 * time.Hour, time.Second, 0} {
		if err := n.SkewClock(by); errors.Is(err, fault.ErrUnavailable) {
			t.Skip(err)
		} else if err != nil {
			t.Fatal(err)
		}
		expectSkew(t, n, by)
		if _, uptime := clocks(t, n); uptime < before || uptime > before+time.Minute {
			t.Errorf("by %v: uptime %v after %v", by, uptime, before)
		}
		expectSkew(t, other, 0)
	}
}

// The clock is skewed while all threads of the process are reading it.
func TestSkewClockOfBusyProcess(t *testing.T) {
	testenv.RequireAll(t) // needs ptrace
	n := start(t)
	stop := make(chan struct{})
	var responded [4]atomic.Int64
	var asking sync.WaitGroup
	for i := range responded {
		asking.Go(func() {
			for {
				select {
				case <-stop:
					return
				default:
				}
				if response, err := http.Get(n.Endpoint()); err == nil {
					response.Body.Close()
					responded[i].Add(1)
				}
			}
		})
	}
	defer asking.Wait()
	defer close(stop)
	awaitAll(t, responded[:], 1)
	for i := range 30 {
		if err := n.SkewClock(time.Duration(i%3-1) * time.Hour); errors.Is(err, fault.ErrUnavailable) {
			t.Skip(err)
		} else if err != nil {
			t.Fatal(err)
		}
	}
	for i := range responded {
		responded[i].Store(0)
	}
	awaitAll(t, responded[:], 2) // the first response may predate the clock change
	if !n.Running() {
		t.Errorf("the process has ended: %s", n.Output())
	}
}

// awaitAll waits until every counter has reached least.
func awaitAll(t *testing.T, counts []atomic.Int64, least int64) {
	t.Helper()
	end := time.Now().Add(timeout)
	for i := range counts {
		for ; counts[i].Load() < least; time.Sleep(time.Millisecond) {
			if time.Now().After(end) {
				t.Fatal("a client got no answer")
			}
		}
	}
}
