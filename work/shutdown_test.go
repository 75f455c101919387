package work_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/work"
)

// expectReleased checks that the queue has one visible message, whose receives were not counted.
func (f *fixture) expectReleased() {
	f.Helper()
	expect(f, "counts", f.counts(), counts{visible: 1})
	messages := f.receive(f.queue)
	if len(messages) != 1 {
		f.Fatalf("got %d messages, want 1", len(messages))
	}
	expect(f, "receive count", messages[0].Attributes["ApproximateReceiveCount"], "1")
}

func TestShutdownFinishesShortWorkAndReleasesTheRest(t *testing.T) {
	for name, test := range map[string]struct {
		long work.Handler
		exit time.Duration
	}{
		"honors its context":  {takes(time.Minute), 25 * time.Second},
		"ignores its context": {func(context.Context, *work.Message) error { time.Sleep(time.Minute); return nil }, 27 * time.Second},
		"calls it permanent":  {func(ctx context.Context, _ *work.Message) error { <-ctx.Done(); return work.Permanent(ctx.Err()) }, 25 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, "q", 1, func(f *fixture) {
				f.send("short", "long")
				_, stop := f.start(work.Options{VisibilityTimeout: 6 * time.Second}, func(ctx context.Context, m *work.Message) error {
					if m.Body == "short" {
						return takes(10*time.Second)(ctx, m)
					}
					return test.long(ctx, m)
				})
				time.Sleep(time.Second)
				expect(f, "unfinished", errors.Is(stop(), work.ErrUnfinished), true)
				f.expectWithin("shutdown", time.Since(f.began)-time.Second, test.exit, test.exit+100*time.Millisecond)
				f.expectReleased()
				time.Sleep(time.Minute) // a handler that succeeds after shutdown must change nothing
				expect(f, "counts", f.counts(), counts{hidden: 1})
			})
		})
	}
}

func TestShutdownReleasesWhatTheOpenPollBrings(t *testing.T) {
	inBubble(t, "q", 1, func(f *fixture) {
		f.send("m")
		f.intercept = func(ctx context.Context, input any, send func() error) error {
			err := send()
			if _, ok := input.(*sqs.ReceiveMessageInput); ok {
				time.Sleep(time.Second) // delay the response in transit
			}
			return errors.Join(err, ctx.Err())
		}
		f.runFor(500*time.Millisecond, work.Options{}, returns(nil))
		expect(f, "calls", len(f.calls()), 0)
		f.expectReleased()
	})
}

func TestForceStop(t *testing.T) {
	inBubble(t, "q", 1, func(f *fixture) {
		f.send("m")
		force := make(chan struct{})
		_, stop := f.start(work.Options{ForceStop: force}, func(ctx context.Context, _ *work.Message) error {
			<-ctx.Done()
			expect(f, "cause", context.Cause(ctx), work.ErrStopping)
			return ctx.Err()
		})
		time.AfterFunc(5*time.Second, func() { close(force) })
		time.Sleep(time.Second)
		expect(f, "unfinished", errors.Is(stop(), work.ErrUnfinished), true)
		f.expectWithin("exit", time.Since(f.began), 5*time.Second, 6*time.Second)
		f.expectReleased()
	})
}

func TestShutdownIsBoundedWhenTheBrokerHangs(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.send("m")
		f.intercept = func(ctx context.Context, _ any, send func() error) error {
			if time.Since(f.began) < time.Second {
				return send()
			}
			<-ctx.Done()
			return ctx.Err()
		}
		_, stop := f.start(work.Options{}, takes(2*time.Second))
		time.Sleep(3 * time.Second)
		expect(f, "unfinished", errors.Is(stop(), work.ErrUnfinished), true)
		f.expectWithin("shutdown", time.Since(f.began)-3*time.Second, 0, 29*time.Second+100*time.Millisecond)
	})
}
