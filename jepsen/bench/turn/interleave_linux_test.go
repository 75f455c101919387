package turn

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/jepsen/bench"
)

func TestInterleavingCancelsAChangeOfSpeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const duration = 6 * slice
		slowdown := time.Now().Add(3*duration/10 + 9*slice) // after the warm-ups and half of the slices
		contender := func(messages int) Contender {
			return Contender{Steps: []bench.Step{func(context.Context) (int, error) {
				if !time.Now().Before(slowdown) {
					time.Sleep(time.Millisecond)
				}
				time.Sleep(time.Millisecond)
				return messages, nil
			}}}
		}
		outcomes, err := Turn{Duration: duration}.Interleave(t.Context(), []Contender{contender(1), contender(2), contender(3)})
		if err != nil {
			t.Fatal(err)
		}
		for i, o := range outcomes {
			if want := 750 * float64(i+1); o.Rate() != want || o.Elapsed != duration {
				t.Errorf("contender %d: got %v messages/s for %v, want %v for %v", i, o.Rate(), o.Elapsed, want, duration)
			}
		}
	})
}

func TestSixPassesUseEveryOrder(t *testing.T) {
	var orders []string
	for pass := range 6 {
		orders = append(orders, string(balancedOrder([]byte("abc"), pass)))
	}
	slices.Sort(orders)
	if want := []string{"abc", "acb", "bac", "bca", "cab", "cba"}; !slices.Equal(orders, want) {
		t.Errorf("got %v, want %v", orders, want)
	}
}

func TestBackgroundLoadCoversOnlyItsContendersSlices(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var busy atomic.Bool
		step := func(context.Context) (int, error) {
			if busy.Load() {
				time.Sleep(9 * time.Millisecond)
			}
			time.Sleep(time.Millisecond)
			return 1, nil
		}
		slow := func(context.Context) (int, error) { // outlasts a slice
			busy.Store(true)
			defer busy.Store(false)
			time.Sleep(2 * slice)
			return 10, nil
		}
		outcomes, err := Turn{Duration: 4 * slice}.Interleave(t.Context(), []Contender{
			{Steps: []bench.Step{step}, Background: []bench.Step{slow}}, {Steps: []bench.Step{step}},
		})
		if err != nil {
			t.Fatal(err)
		}
		if o := outcomes[0]; o.Rate() != 100 || o.P99 != 10*time.Millisecond || o.BackgroundRate != 20 {
			t.Errorf("with background: got %v/s, p99 %v, background %v/s; want 100, 10ms and 20", o.Rate(), o.P99, o.BackgroundRate)
		}
		if o := outcomes[1]; o.Rate() != 1000 || o.BackgroundRate != 0 {
			t.Errorf("without: got %v/s, background %v/s; want 1000 and 0", o.Rate(), o.BackgroundRate)
		}
	})
}

func TestFailedBackgroundStepFailsTheSlice(t *testing.T) {
	failure := errors.New("throttled")
	steps := []bench.Step{func(context.Context) (int, error) { return 0, failure }}
	if err := new(background).during(t.Context(), steps, func(context.Context) error { return nil }); !errors.Is(err, failure) {
		t.Errorf("got %v, want %v", err, failure)
	}
}
