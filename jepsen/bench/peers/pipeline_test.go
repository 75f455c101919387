package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/bench"
	"holdfast.internal/jepsen/bench/turn"
)

// fakeBroker pushes messages to one consumer, in virtual time.
type fakeBroker struct {
	commit  time.Duration              // delay before a batch is delivered and confirmed
	ack     time.Duration              // time taken to acknowledge a batch
	observe func(first int) error      // called before each commit
	deliver func(body []byte) [][]byte // returns the bodies to deliver in place of message 41
	pause   time.Duration              // delay before the consumer starts
	sent    atomic.Int64
}

// run measures the broker for 10 s, after a warm-up of at least 1 s, with one producer.
func (f *fakeBroker) run(t *testing.T, offered float64) (r turn.Result, err error) {
	const d = 10 * time.Second
	synctest.Test(t, func(t *testing.T) {
		queue := make(chan []byte, 100*maxBacklog)
		publish := func(_ context.Context, bodies [][]byte) error {
			if f.observe != nil {
				if err := f.observe(int(f.sent.Load())); err != nil {
					return err
				}
			}
			time.Sleep(f.commit)
			for _, body := range bodies {
				deliveries := [][]byte{slices.Clone(body)}
				if f.sent.Add(1) == 42 && f.deliver != nil {
					deliveries = f.deliver(deliveries[0])
				}
				for _, delivery := range deliveries {
					queue <- delivery
				}
			}
			return nil
		}
		consumer := pushConsumer(queue, func(body []byte) []byte { return body }, func([][]byte) error { time.Sleep(f.ack); return nil })
		start := time.Now().Add(f.pause)
		paused := func(ctx context.Context, delivered func(uint64)) (int, error) {
			time.Sleep(time.Until(start))
			return consumer(ctx, delivered)
		}
		p := bench.Pipeline{Producers: []bench.Producer{pushProducer(publish)}, Consumers: []bench.Consumer{paused}}
		r, err = (&pipelineTurn{duration: d, offered: offered, copies: 1}).run(t.Context(), p, func(ctx context.Context) (turn.Usage, error) {
			ctxtime.Sleep(ctx, d)
			return turn.Usage{Elapsed: d}, nil
		})
	})
	return r, err
}

func TestSlowConsumersLimitTheRateAndTheBacklog(t *testing.T) {
	f := &fakeBroker{commit: time.Millisecond, ack: 100 * time.Millisecond}
	r, err := f.run(t, 0)
	must(t, err)
	if r.Rate() != 100 {
		t.Errorf("got %v messages/s, want the consumer's 100", r.Rate())
	}
	if sent, want := f.sent.Load(), int64(maxBacklog+2000); sent != want {
		t.Errorf("got %d messages sent, want %d: the backlog and those that were acknowledged", sent, want)
	}
}

func TestThroughputExcludesASlowStart(t *testing.T) {
	r, err := (&fakeBroker{commit: time.Millisecond, ack: 100 * time.Millisecond, pause: 3*time.Second + time.Millisecond}).run(t, 0)
	if err != nil || r.Rate() != 100 {
		t.Errorf("got %v messages/s, error %v; want the consumer's 100", r.Rate(), err)
	}
}

func TestInvalidDeliveriesFailTheTurn(t *testing.T) {
	for want, deliver := range map[string]func([]byte) [][]byte{
		"lost: 1 of":                     func([]byte) [][]byte { return nil },
		"message 41 was delivered twice": func(body []byte) [][]byte { return [][]byte{body, body} },
		"never sent":                     func([]byte) [][]byte { return newBodies(1) },
		"a body of 8 bytes":              func(body []byte) [][]byte { return [][]byte{body[:8]} },
	} {
		_, err := (&fakeBroker{commit: 100 * time.Millisecond, deliver: deliver}).run(t, 0)
		contains(t, fmt.Sprint(err), want)
	}
}

func TestFailedSendFailsTheTurn(t *testing.T) {
	failure := errors.New("not confirmed")
	if _, err := (&fakeBroker{observe: func(int) error { return failure }}).run(t, 0); !errors.Is(err, failure) {
		t.Errorf("got %v, want %v", err, failure)
	}
}

func TestLatencyCountsFromTheDueTime(t *testing.T) {
	const ms = time.Millisecond
	// The run measures 1,000 batches, 10 ms apart. The p99 is the tenth slowest: the ninth batch after the stalled one.
	for name, test := range map[string]struct {
		first      int // first message ID of the batch that stalls
		stall, p99 time.Duration
	}{
		"in the warm-up":             {100, 500 * ms, 2 * ms},
		"in the middle":              {5000, 500 * ms, 502*ms - 9*8*ms},
		"past the end":               {10800, 500 * ms, 502*ms - 9*8*ms},
		"so that sends are left out": {10800, 20000 * ms, 20012*ms - 9*10*ms},
	} {
		r, err := (&fakeBroker{commit: 2 * ms, ack: ms, observe: func(first int) error {
			if first == test.first {
				time.Sleep(test.stall)
			}
			return nil
		}}).run(t, 1000)
		if err != nil || r.P50 != 2*ms || r.P99 != test.p99 {
			t.Errorf("stall %s: got p50 %v, p99 %v, error %v; want 2ms and %v", name, r.P50, r.P99, err, test.p99)
		}
	}
}
