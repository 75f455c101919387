package work_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/work"
)

func TestBackoffUntilDeadLettered(t *testing.T) {
	inBubble(t, "q", 5, func(f *fixture) {
		f.send("m")
		var lastAttempts atomic.Int32
		stats := f.runFor(6*time.Minute, work.Options{OnLastAttemptFailed: func(*work.Message, error) { lastAttempts.Add(1) }}, returns(errUnreachable))
		expect(f, "stats", stats, work.Stats{Received: 5, Failed: 5, LastAttemptsFailed: 1})
		calls := f.calls()
		for i := 1; i < len(calls); i++ {
			f.expectWithin("gap", calls[i].at-calls[i-1].at, time.Second, 5*time.Second<<i+200*time.Millisecond)
			expect(f, "LastAttempt", calls[i].LastAttempt, i == 4)
		}
		expect(f, "callbacks", lastAttempts.Load(), 1)
		expect(f, "counts", f.counts(), counts{dead: 1})
	})
}

func TestOnlySuccessDeletes(t *testing.T) {
	for name, handler := range map[string]work.Handler{
		"panic":             func(context.Context, *work.Message) error { panic("bug") },
		"goexit":            func(context.Context, *work.Message) error { runtime.Goexit(); return nil },
		"timeout":           takes(time.Hour),
		"nil permanent":     returns(work.Permanent(nil)), // the queue has no dead-letter queue
		"nil deferral":      returns(work.Defer(-time.Hour, nil)),
		"endless delay":     returns(work.RetryAfter(math.MaxInt64, nil)),
		"endless throttled": returns(work.Throttled(math.MaxInt64, nil)),
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, "q", 0, func(f *fixture) {
				f.send("m")
				stats := f.runFor(15*time.Second, work.Options{MaxMessages: 1, Timeout: time.Second}, handler)
				expect(f, "reported", stats.Failed+stats.Deferred-stats.ReportErrors, 1)
				want := counts{visible: 1}
				if name == "endless delay" || name == "endless throttled" {
					want = counts{hidden: 1}
				}
				expect(f, "counts", f.counts(), want)
			})
		})
	}
}

func TestRetryAfter(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.send("m")
		f.runFor(100*time.Second, work.Options{}, returns(fmt.Errorf("wrapped: %w", work.RetryAfter(89500*time.Millisecond, nil))))
		f.expectWithin("second call", f.calls()[1].at, 90*time.Second, 91*time.Second)
		expect(f, "receive count", f.calls()[1].ReceiveCount, 2)
	})
}

func TestHandlerThatIgnoresItsTimeoutKeepsItsSlot(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.send("m")
		var hung atomic.Bool
		w, stop := f.start(work.Options{Concurrency: 1, Timeout: time.Second}, func(context.Context, *work.Message) error {
			if !hung.Swap(true) {
				time.Sleep(time.Minute)
			}
			return nil
		})
		time.Sleep(30 * time.Second)
		expect(f, "while it hangs", f.counts(), counts{visible: 1})
		expect(f, "stats", w.Stats(), work.Stats{InProgress: 1, Received: 1, Failed: 1})
		time.Sleep(31 * time.Second)
		expect(f, "Run", stop(), nil)
		expect(f, "stats", w.Stats(), work.Stats{Received: 2, Failed: 1, Succeeded: 1})
	})
}

func TestThrottleDeadLettersNothing(t *testing.T) {
	inBubble(t, "q", 5, func(f *fixture) {
		f.sendMany(20)
		stats := f.runFor(12*time.Minute, work.Options{}, func(_ context.Context, m *work.Message) error {
			expect(f, "receive count", m.ReceiveCount, 1)
			if time.Since(f.began) < 10*time.Minute {
				return work.Throttled(time.Minute, nil)
			}
			return nil
		})
		expect(f, "counts", f.counts(), counts{})
		expect(f, "stats", stats, work.Stats{Received: 120, Deferred: 100, Succeeded: 20}) // ten messages are tried and deferred in each throttled minute
	})
}

func TestDeferWithoutExtensions(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.send("m")
		f.withoutExtensions()
		f.runFor(12*time.Second, work.Options{}, returns(work.Defer(5*time.Second, nil)))
		expect(f, "receive count", f.calls()[2].ReceiveCount, 3)
		expect(f, "warnings", f.logged("lacks Holdfast's queue controls"), 1)
	})
}

func TestPermanentKeepsIDAndSource(t *testing.T) {
	inBubble(t, "q", 5, func(f *fixture) {
		id := f.send("m")
		f.runFor(time.Second, work.Options{}, returns(work.Permanent(errors.New("bad"))))
		dead := f.receive(f.dead)[0]
		expect(f, "ID", *dead.MessageId, id)
		testenv.Value(f.SQS.ChangeMessageVisibility(f.Context(), &sqs.ChangeMessageVisibilityInput{QueueUrl: &f.dead, ReceiptHandle: dead.ReceiptHandle}))
		testenv.Value(f.SQS.StartMessageMoveTask(f.Context(), &sqs.StartMessageMoveTaskInput{SourceArn: aws.String(f.QueueARN(f.dead))}))
		time.Sleep(5 * time.Second)
		expect(f, "after the redrive", f.counts(), counts{visible: 1})
	})
}

func TestPermanentWithoutExtensionsCopiesTheMessage(t *testing.T) {
	inBubble(t, "q.fifo", 5, func(f *fixture) {
		sent := testenv.Value(f.SQS.SendMessage(f.Context(), &sqs.SendMessageInput{
			QueueUrl: &f.queue, MessageBody: aws.String("m"), MessageGroupId: aws.String("g"), MessageDeduplicationId: aws.String("d"),
			MessageAttributes: map[string]types.MessageAttributeValue{
				"n": {DataType: aws.String("Number.int"), StringValue: aws.String("7")},
				"b": {DataType: aws.String("Binary"), BinaryValue: []byte{0, 1}},
			},
			MessageSystemAttributes: map[string]types.MessageSystemAttributeValue{
				"AWSTraceHeader": {DataType: aws.String("String"), StringValue: aws.String("Root=1-5759e988-bd862e3fe1be46a994272793")},
			},
		}))
		f.withoutExtensions()
		f.runFor(time.Second, work.Options{}, func(_ context.Context, m *work.Message) error {
			clear(m.Attributes)
			return work.Permanent(nil)
		})
		expect(f, "counts", f.counts(), counts{dead: 1})
		dead := f.receive(f.dead)[0]
		expect(f, "body", *dead.Body, "m")
		expect(f, "attributes", aws.ToString(dead.MD5OfMessageAttributes), *sent.MD5OfMessageAttributes)
		expect(f, "group", dead.Attributes["MessageGroupId"], "g")
		expect(f, "deduplication ID", dead.Attributes["MessageDeduplicationId"], *sent.MessageId)
		expect(f, "trace header", dead.Attributes["AWSTraceHeader"], "Root=1-5759e988-bd862e3fe1be46a994272793")
	})
}

func TestFailedCopyKeepsTheOriginal(t *testing.T) {
	inBubble(t, "q", 5, func(f *fixture) {
		f.send("m")
		f.withoutExtensions()
		atAWS := f.intercept
		f.intercept = func(ctx context.Context, input any, send func() error) error {
			if _, ok := input.(*sqs.SendMessageInput); ok {
				return errDenied
			}
			return atAWS(ctx, input, send)
		}
		f.runFor(11*time.Second, work.Options{MaxMessages: 1}, returns(work.Permanent(nil)))
		expect(f, "counts", f.counts(), counts{visible: 1})
	})
}

func TestPermanentParksTheGroup(t *testing.T) {
	inBubble(t, "q.fifo", 5, func(f *fixture) {
		testenv.Value(f.SQS.SetQueueAttributes(f.Context(), &sqs.SetQueueAttributesInput{QueueUrl: &f.queue, Attributes: map[string]string{"ParkAfterReceives": "3"}}))
		f.send("a1", "a2", "b1", "b2")
		stats := f.runFor(2*time.Minute, work.Options{}, func(_ context.Context, m *work.Message) error {
			if m.GroupID == "a" {
				return work.Permanent(nil)
			}
			return nil
		})
		expect(f, "stats", stats, work.Stats{Received: 3, Failed: 1, Succeeded: 2})
		expect(f, "counts", f.counts(), counts{}) // parked messages count as delayed
	})
}

func TestPermanentWithoutPermissionToReadAttributes(t *testing.T) {
	for queue, want := range map[string]counts{"q": {dead: 1}, "q.fifo": {visible: 1}} {
		inBubble(t, queue, 5, func(f *fixture) {
			f.send("m")
			failRequests[sqs.GetQueueAttributesInput](f, errDenied)
			f.runFor(11*time.Second, work.Options{MaxMessages: 1}, returns(work.Permanent(nil)))
			expect(f, queue, f.counts(), want)
			expect(f, "warnings", f.logged("cannot read the queue's redrive policy"), 1)
		})
	}
}
