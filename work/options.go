package work

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
)

// Client is the part of [sqs.Client] that a worker uses. Calls must return when their context is done.
type Client interface {
	ReceiveMessage(context.Context, *sqs.ReceiveMessageInput, ...func(*sqs.Options)) (*sqs.ReceiveMessageOutput, error)
	DeleteMessageBatch(context.Context, *sqs.DeleteMessageBatchInput, ...func(*sqs.Options)) (*sqs.DeleteMessageBatchOutput, error)
	ChangeMessageVisibility(context.Context, *sqs.ChangeMessageVisibilityInput, ...func(*sqs.Options)) (*sqs.ChangeMessageVisibilityOutput, error)
	ChangeMessageVisibilityBatch(context.Context, *sqs.ChangeMessageVisibilityBatchInput, ...func(*sqs.Options)) (*sqs.ChangeMessageVisibilityBatchOutput, error)
	GetQueueAttributes(context.Context, *sqs.GetQueueAttributesInput, ...func(*sqs.Options)) (*sqs.GetQueueAttributesOutput, error)
	GetQueueUrl(context.Context, *sqs.GetQueueUrlInput, ...func(*sqs.Options)) (*sqs.GetQueueUrlOutput, error)
	SendMessage(context.Context, *sqs.SendMessageInput, ...func(*sqs.Options)) (*sqs.SendMessageOutput, error)
}

// Handler processes one message. It is called concurrently.
//
// Its context is canceled with the cause [ErrStopping], [ErrVisibilityLost] or, after [Options.Timeout],
// [context.DeadlineExceeded]. If the handler does not return then, the worker abandons the message, but the call counts
// against [Options.Concurrency] until it returns.
type Handler func(ctx context.Context, m *Message) error

// Inbox knows which messages have been processed. The worker only reads it: the handler must store
// [Message.Key] in the same transaction as the message's effect, under a uniqueness constraint,
// because two copies of a message can pass Seen at the same time.
type Inbox interface {
	// Seen reports whether the key is stored. An error is treated like an error of the handler, so
	// return [Throttled] if an outage of the inbox should not count against the messages.
	Seen(ctx context.Context, key string) (bool, error)
}

// Options configure a [Worker]. The zero value is valid.
type Options struct {
	// Concurrency is the maximum number of messages in progress. The worker receives no more than
	// it can start. The default is 10.
	Concurrency int
	// VisibilityTimeout is how long a message stays hidden after its worker has crashed. It replaces
	// the queue's attribute, and is renewed whenever a third of it has passed. It must be from
	// 3 seconds to 12 hours. The default is one minute.
	VisibilityTimeout time.Duration
	// Timeout limits each call of the handler. By default the only limit is that of SQS, which hides
	// a message for at most 12 hours.
	Timeout time.Duration
	// Backoff and MaxBackoff set the delay after the nth receive of a message has failed: a random
	// time up to min(MaxBackoff, Backoff × 2^(n−1)), rounded up to whole seconds. The defaults are
	// 10 seconds and 15 minutes.
	Backoff, MaxBackoff time.Duration

	// StopTimeout is how long handlers may continue after the context of [Worker.Run] is done.
	// The default is 25 seconds, which fits the default grace period of Kubernetes.
	StopTimeout time.Duration
	// ForceStop ends StopTimeout early when it is closed.
	ForceStop <-chan struct{}
	// MaxMessages, if positive, makes Run return after it has processed that many messages.
	MaxMessages int
	// UntilEmpty makes Run return when no message is visible or in progress. Run does not wait for
	// messages that are delayed or hidden, for example by a backoff. It returns an error if the
	// queue is paused and has visible messages.
	UntilEmpty bool

	// Inbox, if set, is checked before the handler is called. A message that it has seen is deleted.
	Inbox Inbox
	// Key, if set, computes [Message.Key], for example from an order number in the body. If it
	// returns "", the message keeps its default key.
	Key func(*Message) string

	// OnLastAttemptFailed, if set, is called after a message with [Message.LastAttempt] has failed.
	// It is called concurrently, and must not block.
	OnLastAttemptFailed func(*Message, error)
	// Logger receives failures and warnings, but no message bodies. The default is [slog.Default].
	Logger *slog.Logger
}

func (o Options) withDefaults() Options {
	o.Concurrency = cmp.Or(o.Concurrency, 10)
	o.VisibilityTimeout = cmp.Or(o.VisibilityTimeout, time.Minute)
	o.Backoff = cmp.Or(o.Backoff, 10*time.Second)
	o.MaxBackoff = cmp.Or(o.MaxBackoff, 15*time.Minute)
	o.StopTimeout = cmp.Or(o.StopTimeout, 25*time.Second)
	o.Logger = cmp.Or(o.Logger, slog.Default()) //nolint:forbidigo // a library in the user's process
	return o
}

func (o Options) validate() error {
	switch {
	case o.Concurrency < 0 || o.MaxMessages < 0:
		return errors.New("work: Concurrency and MaxMessages must not be negative")
	case min(o.Timeout, o.Backoff, o.MaxBackoff, o.StopTimeout) < 0:
		return errors.New("work: Timeout, Backoff, MaxBackoff and StopTimeout must not be negative")
	case o.VisibilityTimeout < minVisibility || o.VisibilityTimeout > maxVisibility:
		return fmt.Errorf("work: VisibilityTimeout is %v, but must be from %v to %v", o.VisibilityTimeout, minVisibility, maxVisibility)
	}
	return nil
}
