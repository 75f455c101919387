package work_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/work"
)

func TestHeartbeatsKeepMessagesHiddenInBatches(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.sendMany(10)
		var heartbeats, deletes atomic.Int32
		f.intercept = func(_ context.Context, input any, send func() error) error {
			switch input.(type) {
			case *sqs.ChangeMessageVisibilityBatchInput:
				heartbeats.Add(1)
			case *sqs.DeleteMessageBatchInput:
				deletes.Add(1)
			}
			return send()
		}
		stats := f.runFor(160*time.Second, work.Options{Concurrency: 20}, takes(150*time.Second))
		expect(f, "stats", stats, work.Stats{Received: 10, Succeeded: 10})
		expect(f, "heartbeat calls", heartbeats.Load(), 7)
		expect(f, "delete calls", deletes.Load(), 1)
		expect(f, "counts", f.counts(), counts{})
	})
}

func TestShortestVisibilityTimeoutOutlastsTheLongPoll(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		w, stop := f.start(work.Options{VisibilityTimeout: 3 * time.Second, Concurrency: 20}, takes(10*time.Second))
		for range 10 {
			time.Sleep(1950 * time.Millisecond)
			f.send("m")
		}
		expect(f, "Run", stop(), nil)
		expect(f, "lost", w.Stats().VisibilityLost, 0)
		expect(f, "failed", w.Stats().Failed, 0)
	})
}

func TestLostMessageIsLeftAlone(t *testing.T) {
	for name, test := range map[string]struct {
		err error
		at  time.Duration
	}{"rejected": {errDenied, 20 * time.Second}, "unreachable": {errUnreachable, 55 * time.Second}} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, "q", 0, func(f *fixture) {
				f.send("m")
				failRequests[sqs.ChangeMessageVisibilityBatchInput](f, test.err)
				stats := f.runFor(61*time.Second, work.Options{MaxMessages: 1}, func(ctx context.Context, _ *work.Message) error {
					<-ctx.Done()
					expect(f, "cause", context.Cause(ctx), work.ErrVisibilityLost)
					f.expectWithin("canceled", time.Since(f.began), test.at, test.at+time.Second)
					return nil
				})
				expect(f, "stats", stats, work.Stats{Received: 1, VisibilityLost: 1})
				expect(f, "counts", f.counts(), counts{visible: 1})
			})
		})
	}
}

func TestHeartbeatsSurviveAnOutage(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.send("m")
		f.intercept = func(ctx context.Context, _ any, send func() error) error {
			if now := time.Since(f.began); now > 15*time.Second && now < 40*time.Second {
				<-ctx.Done()
				return ctx.Err()
			}
			return send()
		}
		expect(f, "stats", f.runFor(100*time.Second, work.Options{}, takes(90*time.Second)), work.Stats{Received: 1, Succeeded: 1})
	})
}

func TestStalledWorkerDoesNotTouchAnotherConsumersMessage(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.send("m")
		var late atomic.Int32
		f.intercept = func(_ context.Context, input any, send func() error) error {
			if time.Since(f.began) > time.Minute {
				late.Add(1)
			}
			err := send()
			if _, ok := input.(*sqs.ChangeMessageVisibilityBatchInput); ok {
				time.Sleep(2 * time.Minute) // the call succeeded, but the worker gets the response too late
			}
			return err
		}
		w, stop := f.start(work.Options{MaxMessages: 1}, takes(100*time.Second))
		time.Sleep(90 * time.Second)
		expect(f, "taken by another", len(f.receive("q")), 1)
		time.Sleep(time.Minute)
		expect(f, "Run", stop(), nil)
		expect(f, "late requests", late.Load(), 0)
		expect(f, "stats", w.Stats(), work.Stats{Received: 1, VisibilityLost: 1})
	})
}

func TestSlowHeartbeatDoesNotOvertakeTheResult(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.send("m")
		f.intercept = func(_ context.Context, input any, send func() error) error {
			if _, ok := input.(*sqs.ChangeMessageVisibilityBatchInput); ok {
				time.Sleep(5 * time.Second)
			}
			return send()
		}
		f.runFor(30*time.Second, work.Options{}, func(context.Context, *work.Message) error {
			time.Sleep(21 * time.Second)
			return work.RetryAfter(5*time.Minute, nil)
		})
		time.Sleep(4 * time.Minute)
		expect(f, "during the delay", f.counts(), counts{hidden: 1})
		time.Sleep(time.Minute)
		expect(f, "after the delay", f.counts(), counts{visible: 1})
	})
}

func TestTwelveHourLimit(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.send("m")
		err := f.worker(work.Options{MaxMessages: 1, VisibilityTimeout: time.Hour}, func(ctx context.Context, _ *work.Message) error {
			<-ctx.Done()
			expect(f, "lost", errors.Is(context.Cause(ctx), work.ErrVisibilityLost), true)
			return nil
		}).Run(f.Context())
		expect(f, "Run", err, nil)
		f.expectWithin("canceled", time.Since(f.began), 12*time.Hour-10*time.Second, 12*time.Hour-time.Second)
		expect(f, "advice", f.logged("at most 12 hours"), 1)
		expect(f, "counts", f.counts(), counts{hidden: 1})
	})
}
