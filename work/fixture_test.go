package work_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/aws/smithy-go"
	"github.com/aws/smithy-go/middleware"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/work"
)

var (
	errDenied      = &smithy.GenericAPIError{Code: "AccessDenied", Fault: smithy.FaultClient}
	errUnreachable = errors.New("network is down")
)

// fixture is a real broker in virtual time, with a queue and its dead-letter queue.
type fixture struct {
	*testing.T
	*testbroker.Broker
	queue, dead string
	began       time.Time

	// intercept, if set before a worker starts, is called for each of the worker's requests. Calling send forwards the
	// request to the broker.
	intercept func(ctx context.Context, input any, send func() error) error

	mu       sync.Mutex
	log      strings.Builder
	attempts []attempt
	sent     int
}

// attempt records one call of the handler.
type attempt struct {
	work.Message
	at time.Duration
}

// inBubble runs test in a synctest bubble, with a broker and the named queue. A maxReceiveCount of 0 means no redrive
// policy.
func inBubble(t *testing.T, queue string, maxReceiveCount int, test func(*fixture)) {
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{T: t, Broker: testenv.Value(testbroker.Start()), queue: queue, dead: "dead-" + queue}
		defer f.Close()
		attributes := map[string]string{}
		if strings.HasSuffix(queue, ".fifo") {
			attributes["FifoQueue"] = "true"
		}
		testenv.Value(f.SQS.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: &f.dead, Attributes: attributes}))
		if maxReceiveCount > 0 {
			attributes["RedrivePolicy"] = fmt.Sprintf(`{"deadLetterTargetArn":%q,"maxReceiveCount":%d}`, f.QueueARN(f.dead), maxReceiveCount)
		}
		testenv.Value(f.SQS.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: &queue, Attributes: attributes}))
		f.began = time.Now()
		test(f)
		if t.Failed() {
			t.Log(f.log.String())
		}
	})
}

func (f *fixture) Write(line []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.log.Write(line)
}

func (f *fixture) logged(text string) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return strings.Count(f.log.String(), text)
}

func (f *fixture) calls() []attempt {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.attempts
}

// send sends each body as a message. On a FIFO queue, the body's first letter is the group ID.
func (f *fixture) send(bodies ...string) (lastID string) {
	for _, body := range bodies {
		in := &sqs.SendMessageInput{QueueUrl: &f.queue, MessageBody: &body}
		if f.sent++; strings.HasSuffix(f.queue, ".fifo") {
			in.MessageGroupId, in.MessageDeduplicationId = aws.String(body[:1]), aws.String(strconv.Itoa(f.sent))
		}
		lastID = *testenv.Value(f.SQS.SendMessage(f.Context(), in)).MessageId
	}
	return lastID
}

func (f *fixture) sendMany(n int) {
	for i := range n {
		f.send(strconv.Itoa(i))
	}
}

// receive receives up to ten messages directly, as another consumer would.
func (f *fixture) receive(queue string) []types.Message {
	return testenv.Value(f.SQS.ReceiveMessage(f.Context(), &sqs.ReceiveMessageInput{
		QueueUrl: &queue, MaxNumberOfMessages: 10, VisibilityTimeout: 600,
		MessageAttributeNames: []string{"All"}, MessageSystemAttributeNames: []types.MessageSystemAttributeName{"All"},
	})).Messages
}

type counts struct{ visible, hidden, dead int }

func (f *fixture) counts() counts {
	count := func(queue string, name types.QueueAttributeName) int {
		out := testenv.Value(f.SQS.GetQueueAttributes(f.Context(), &sqs.GetQueueAttributesInput{QueueUrl: &queue, AttributeNames: []types.QueueAttributeName{name}}))
		return testenv.Value(strconv.Atoi(out.Attributes[string(name)]))
	}
	const visible, hidden = "ApproximateNumberOfMessages", "ApproximateNumberOfMessagesNotVisible"
	return counts{count(f.queue, visible), count(f.queue, hidden), count(f.dead, visible)}
}

func expect[T comparable](f *fixture, what string, got, want T) {
	f.Helper()
	if got != want {
		f.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

func (f *fixture) expectWithin(what string, got, low, high time.Duration) {
	f.Helper()
	if got < low || got > high {
		f.Errorf("%s: got %v, want %v to %v", what, got, low, high)
	}
}

func (f *fixture) client() *sqs.Client {
	intercept := f.intercept
	if intercept == nil {
		return f.SQS
	}
	step := middleware.InitializeMiddlewareFunc("intercept", func(ctx context.Context, in middleware.InitializeInput, next middleware.InitializeHandler,
	) (out middleware.InitializeOutput, meta middleware.Metadata, err error) {
		err = intercept(ctx, in.Parameters, func() (err error) {
			out, meta, err = next.HandleInitialize(ctx, in)
			return err
		})
		return out, meta, err
	})
	return sqs.New(f.SQS.Options(), sqs.WithAPIOptions(func(s *middleware.Stack) error { return s.Initialize.Add(step, middleware.Before) }))
}

// failRequests makes the worker's requests of type Input fail.
func failRequests[Input any](f *fixture, err error) {
	f.intercept = func(_ context.Context, input any, send func() error) error {
		if _, ok := input.(*Input); ok {
			return err
		}
		return send()
	}
}

// withoutExtensions makes the broker reject Holdfast's prefixed receipt handles as unknown, as AWS does.
func (f *fixture) withoutExtensions() {
	f.intercept = func(_ context.Context, input any, send func() error) error {
		if in, ok := input.(*sqs.ChangeMessageVisibilityInput); ok && strings.Contains(*in.ReceiptHandle, ":") {
			in.ReceiptHandle = aws.String("unknown")
		}
		return send()
	}
}

func (f *fixture) worker(options work.Options, handler work.Handler) *work.Worker {
	options.Logger = slog.New(slog.NewTextHandler(f, nil))
	return work.New(f.client(), f.queue, func(ctx context.Context, m *work.Message) error {
		f.mu.Lock()
		f.attempts = append(f.attempts, attempt{*m, time.Since(f.began)})
		f.mu.Unlock()
		return handler(ctx, m)
	}, options)
}

// start runs a worker in the background. Calling stop shuts it down and returns the result of Run.
func (f *fixture) start(options work.Options, handler work.Handler) (w *work.Worker, stop func() error) {
	w = f.worker(options, handler)
	ctx, cancel := context.WithCancel(f.Context())
	done := make(chan error, 1)
	go func() { done <- w.Run(ctx) }()
	return w, func() error {
		cancel()
		return <-done
	}
}

// runFor runs a worker for some time, and expects a clean shutdown.
func (f *fixture) runFor(d time.Duration, options work.Options, handler work.Handler) work.Stats {
	f.Helper()
	w, stop := f.start(options, handler)
	time.Sleep(d)
	expect(f, "Run", stop(), nil)
	return w.Stats()
}

func returns(err error) work.Handler {
	return func(context.Context, *work.Message) error { return err }
}

// takes returns a handler that runs for d, or until its context is canceled.
func takes(d time.Duration) work.Handler {
	return func(ctx context.Context, _ *work.Message) error {
		ctxtime.Sleep(ctx, d)
		return context.Cause(ctx)
	}
}

// exampleQueue returns a client and a queue that has the given messages.
func exampleQueue(bodies ...string) (client *sqs.Client, queueURL string, cleanup func()) {
	broker, ctx := testenv.Value(testbroker.StartNode()), context.Background()
	queue := testenv.Value(broker.SQS.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: aws.String("payments")}))
	for _, body := range bodies {
		testenv.Value(broker.SQS.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: queue.QueueUrl, MessageBody: &body}))
	}
	return broker.SQS, *queue.QueueUrl, func() { broker.Close() }
}
