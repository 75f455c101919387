package work_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/work"
)

func TestReceivesOnlyForFreeSlots(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.sendMany(40)
		_, stop := f.start(work.Options{Concurrency: 4}, takes(time.Second))
		most := 0
		for c := f.counts(); c != (counts{}) && time.Since(f.began) < time.Minute; c = f.counts() {
			most = max(most, c.hidden)
			time.Sleep(70 * time.Millisecond)
		}
		f.expectWithin("time to drain", time.Since(f.began), 10*time.Second, 11*time.Second)
		expect(f, "most hidden", most, 4)
		expect(f, "Run", stop(), nil)
		expect(f, "calls", len(f.calls()), 40)
	})
}

func TestFIFOGroupStaysInOrderAcrossFailures(t *testing.T) {
	inBubble(t, "q.fifo", 0, func(f *fixture) {
		f.send("a1", "a2", "a3")
		f.runFor(time.Minute, work.Options{}, func(_ context.Context, m *work.Message) error {
			if m.ReceiveCount == 1 {
				return errors.New("not yet")
			}
			return nil
		})
		order := ""
		for _, call := range f.calls() {
			order += call.Body
		}
		expect(f, "order", order, "a1a1a2a2a3a3")
	})
}

func TestRunEndsByItself(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.sendMany(15)
		expect(f, "Run", f.worker(work.Options{MaxMessages: 3}, takes(100*time.Second)).Run(f.Context()), nil)
		expect(f, "after MaxMessages", f.counts(), counts{visible: 12})

		err := f.worker(work.Options{UntilEmpty: true, Concurrency: 20}, func(_ context.Context, m *work.Message) error {
			if time.Sleep(5 * time.Second); m.Body == "14" {
				f.send("follow-up")
			}
			return nil
		}).Run(f.Context())
		expect(f, "Run", err, nil)
		expect(f, "after UntilEmpty", f.counts(), counts{})
		expect(f, "calls", len(f.calls()), 16)
	})
}

func (f *fixture) pauseUntil(end string) {
	testenv.Value(f.SQS.SetQueueAttributes(f.Context(), &sqs.SetQueueAttributesInput{QueueUrl: &f.queue, Attributes: map[string]string{"PausedUntil": end}}))
}

func TestPausedQueueIsEmptyOnlyWithoutVisibleMessages(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.sendMany(3)
		w := f.worker(work.Options{UntilEmpty: true, Concurrency: 1}, func(context.Context, *work.Message) error {
			f.pauseUntil("forever")
			return nil
		})
		expect(f, "Run", fmt.Sprint(w.Run(f.Context())), "queue q is paused and still has visible messages")

		testenv.Value(f.SQS.PurgeQueue(f.Context(), &sqs.PurgeQueueInput{QueueUrl: &f.queue}))
		expect(f, "Run without messages", w.Run(f.Context()), nil)
	})
}

func TestEachPauseIsLoggedOnce(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		_, stop := f.start(work.Options{}, returns(nil))
		for _, end := range []string{"forever", "0", "forever"} {
			f.pauseUntil(end)
			time.Sleep(11 * time.Minute)
		}
		expect(f, "Run", stop(), nil)
		expect(f, "warnings", f.logged("the queue is paused"), 2)
	})
}

func TestRunReturnsWhenTheQueueIsDeleted(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		time.AfterFunc(time.Second, func() { testenv.Value(f.SQS.DeleteQueue(f.Context(), &sqs.DeleteQueueInput{QueueUrl: &f.queue})) })
		_, gone := errors.AsType[*types.QueueDoesNotExist](f.worker(work.Options{}, returns(nil)).Run(f.Context()))
		expect(f, "QueueDoesNotExist", gone, true)
		expect(f, "retries", f.logged("receive failed"), 0)
	})
}

func TestReceiveErrors(t *testing.T) {
	for name, test := range map[string]struct {
		err               error
		untilEmpty, fatal bool
	}{
		"denied":                  {err: errDenied, fatal: true},
		"throttled":               {err: &smithy.GenericAPIError{Code: "RequestThrottled", Fault: smithy.FaultClient}},
		"unreachable":             {err: errUnreachable},
		"unreachable until empty": {err: errUnreachable, untilEmpty: true, fatal: true},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, "q", 0, func(f *fixture) {
				failRequests[sqs.ReceiveMessageInput](f, test.err)
				_, stop := f.start(work.Options{UntilEmpty: test.untilEmpty}, returns(nil))
				time.Sleep(5 * time.Minute)
				expect(f, "Run returns the error", errors.Is(stop(), test.err), test.fatal)
				expect(f, "gave up after ten", f.logged("receive failed") == 9, test.fatal)
			})
		})
	}
}

func TestPlain404EndsOnlyAWorkerThatHasNeverReachedItsQueue(t *testing.T) {
	notFound := &smithyhttp.ResponseError{
		Response: &smithyhttp.Response{Response: &http.Response{StatusCode: http.StatusNotFound}},
		Err:      &smithy.GenericAPIError{Code: "UnknownError"},
	}
	for failing, fatal := range map[int]bool{1: true, 2: false} {
		inBubble(t, "q", 0, func(f *fixture) {
			receives := 0
			f.intercept = func(_ context.Context, input any, send func() error) error {
				if _, ok := input.(*sqs.ReceiveMessageInput); ok {
					if receives++; receives == failing {
						return notFound
					}
				}
				return send()
			}
			_, stop := f.start(work.Options{}, returns(nil))
			time.Sleep(time.Minute)
			expect(f, "Run returns the error", errors.Is(stop(), notFound), fatal)
			expect(f, "retried", f.logged("receive failed") > 0, !fatal)
		})
	}
}

func TestWorkerSurvivesARejectionAtTheEndOfAnOutage(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.send("m")
		errs := append(slices.Repeat([]error{errUnreachable}, 20), errDenied)
		f.intercept = func(_ context.Context, input any, send func() error) (err error) {
			if _, ok := input.(*sqs.ReceiveMessageInput); !ok || len(errs) == 0 {
				return send()
			}
			err, errs = errs[0], errs[1:]
			return err
		}
		expect(f, "Run", f.worker(work.Options{MaxMessages: 1}, returns(nil)).Run(f.Context()), nil)
	})
}

func TestWorkerThatStartsBeforeItsQueueIsReadableLearnsThePolicy(t *testing.T) {
	for _, err := range []error{errUnreachable, errDenied} {
		inBubble(t, "q", 1, func(f *fixture) {
			f.send("m")
			f.intercept = func(_ context.Context, _ any, send func() error) error {
				if time.Since(f.began) == 0 {
					return err
				}
				return send()
			}
			f.runFor(2*time.Second, work.Options{}, returns(nil))
			expect(f, "LastAttempt", f.calls()[0].LastAttempt, true)
		})
	}
}

func TestNilHandlerIsRejected(t *testing.T) {
	inBubble(t, "q", 1, func(f *fixture) {
		f.send("m")
		err := work.New(f.SQS, "q", nil, work.Options{UntilEmpty: true}).Run(f.Context())
		expect(f, "rejected", err != nil, true)
		expect(f, "counts", f.counts(), counts{visible: 1})
	})
}

func TestInvalidOptionsAreRejected(t *testing.T) {
	for _, o := range []work.Options{
		{Concurrency: -1}, {MaxMessages: -1}, {Backoff: -1}, {VisibilityTimeout: time.Second}, {VisibilityTimeout: 13 * time.Hour},
	} {
		if work.New(nil, "q", returns(nil), o).Run(t.Context()) == nil {
			t.Errorf("%+v: got no error", o)
		}
	}
}

func TestInboxSkipsAMessageWhoseDeleteWasLost(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.send("pay")
		db := &ledger{inbox: map[string]bool{}}
		handler := func(_ context.Context, m *work.Message) error { return db.credit(m.Key, 1) }
		failRequests[sqs.DeleteMessageBatchInput](f, errUnreachable)
		first := f.runFor(58*time.Second, work.Options{Inbox: db, MaxMessages: 1}, handler)
		expect(f, "first worker", first, work.Stats{Received: 1, Succeeded: 1, ReportErrors: 1})

		f.intercept = nil
		expect(f, "second worker", f.runFor(10*time.Second, work.Options{Inbox: db}, handler), work.Stats{Received: 1, Duplicates: 1})
		expect(f, "calls", len(f.calls()), 1)
		expect(f, "counts", f.counts(), counts{})
	})
}

type inboxFunc func(key string) (bool, error)

func (f inboxFunc) Seen(_ context.Context, key string) (bool, error) { return f(key) }

func TestInboxErrorDeletesNothing(t *testing.T) {
	inBubble(t, "q", 1, func(f *fixture) {
		f.send("pay")
		f.runFor(time.Minute, work.Options{Inbox: inboxFunc(func(string) (bool, error) { return true, errUnreachable })}, returns(nil))
		expect(f, "calls", len(f.calls()), 0)
		expect(f, "counts", f.counts(), counts{dead: 1})
	})
}

func TestDefaultKeys(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		topic := testenv.Value(f.SNS.CreateTopic(f.Context(), &sns.CreateTopicInput{Name: aws.String("t")})).TopicArn
		testenv.Value(f.SNS.Subscribe(f.Context(), &sns.SubscribeInput{TopicArn: topic, Protocol: aws.String("sqs"), Endpoint: aws.String(f.QueueARN("q"))}))
		published := *testenv.Value(f.SNS.Publish(f.Context(), &sns.PublishInput{TopicArn: topic, Message: aws.String("hello")})).MessageId
		plain := f.send(`{"MessageId": "mine", "TopicArn": "t"}`)
		f.runFor(time.Second, work.Options{Concurrency: 1, Key: func(*work.Message) string { return "" }}, returns(nil))
		var keys []string
		for _, call := range f.calls() {
			keys = append(keys, call.Key)
		}
		expect(f, "keys", fmt.Sprint(keys), fmt.Sprint([]string{published + "@q", plain}))
	})
}
