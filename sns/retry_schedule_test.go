package sns

import (
	"math"
	"testing"
	"time"
)

// TestBackoffFunctions compares the integer backoff arithmetic with the floating-point formulas.
func TestBackoffFunctions(t *testing.T) {
	for _, c := range []struct{ least, most, n float64 }{{1, 60, 10}, {1, 3600, 2}, {1, 3600, 3}, {5, 30, 100}, {20, 20, 3}, {3599, 3600, 100}} {
		for name, formula := range map[string]func(i, x float64) float64{
			"linear":      func(_, x float64) float64 { return c.least + (c.most-c.least)*x },
			"arithmetic":  func(_, x float64) float64 { return c.least + (c.most-c.least)*x*(x+1)/2 },
			"geometric":   func(_, x float64) float64 { return c.least * math.Pow(c.most/c.least, x) },
			"exponential": func(i, x float64) float64 { return max(min(c.least*math.Exp2(i), c.most), c.most*math.Floor(x)) },
		} {
			r := RetrySchedule{least: time.Duration(c.least) * time.Second, most: time.Duration(c.most) * time.Second}.withBackoff(int(c.n), name)
			for i := 0.0; i < c.n; i++ {
				want := formula(i, i/(c.n-1))
				if got, ok := r.delay(int(i) + 1); !ok || math.Abs(got.Seconds()-want) > want/1000 {
					t.Errorf("%s %v, delay %v: got %v, %t; want %.3fs", name, c, i, got, ok, want)
				}
			}
		}
	}
}

// The expected retry counts and durations come from the SNS developer guide.
func TestFixedSchedules(t *testing.T) {
	for _, c := range []struct {
		schedule RetrySchedule
		retries  int
		over     time.Duration
	}{{functionRetries, 100_015, 23 * 24 * time.Hour}, {mailRetries, 50, 6 * time.Hour}} {
		retries, sum := 0, time.Duration(0)
		for delay, ok := c.schedule.delay(1); ok; delay, ok = c.schedule.delay(retries + 1) {
			retries, sum = retries+1, sum+delay
		}
		if retries != c.retries || sum < c.over || c.schedule.Span(0) != sum*6/5 {
			t.Errorf("got %d retries over %v, span %v; want %d over %v", retries, sum, c.schedule.Span(0), c.retries, c.over)
		}
	}
}

func TestJitterSpreadsEvenly(t *testing.T) {
	seconds := map[time.Duration]int{}
	for number := range uint64(1000) {
		seconds[jitter(20*time.Second, Job{Number: number}).Truncate(time.Second)]++
	}
	for s := 20 * time.Second; s < 24*time.Second; s += time.Second {
		if seconds[s] < 200 {
			t.Fatalf("got %v, want about 250 in each second from 20 to 24", seconds)
		}
	}
}
