package workload

import (
	"cmp"
	"context"
	"strconv"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/jepsen/history"
)

// wholeSeconds converts d to seconds for the SDK. The SDK omits an optional parameter that is 0, so the queue's default
// applies.
func wholeSeconds(d time.Duration) int32 { return int32(d / time.Second) }

// orDefault maps 0 to history.QueueDefault, because the SDK omits a zero duration and the broker uses the default.
func orDefault(d time.Duration) time.Duration { return cmp.Or(d, history.QueueDefault) }

// optional returns a pointer to s, or nil if s is empty.
func optional(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}

// Send sends one message. A delay of 0 or history.QueueDefault selects the queue's own delay.
func (c *Client) Send(ctx context.Context, q Queue, body string, delay time.Duration) history.Operation {
	operation := history.Operation{Kind: history.Send, Queue: q.Name, Body: body, Delay: orDefault(delay)}
	return c.recordSQS(ctx, operation, func(ctx context.Context, api *sqs.Client, o *history.Operation) error {
		out, err := api.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: &q.URL, MessageBody: &body, DelaySeconds: wholeSeconds(delay)})
		if err == nil {
			o.MessageID, o.MD5 = aws.ToString(out.MessageId), aws.ToString(out.MD5OfMessageBody)
		}
		return err
	})
}

// Receive receives up to limit messages. A visibility of 0 or history.QueueDefault selects the queue's own timeout.
func (c *Client) Receive(ctx context.Context, q Queue, limit int, visibility, wait time.Duration) history.Operation {
	return c.ReceiveAttempt(ctx, q, "", limit, visibility, wait)
}

// ReceiveAttempt is like Receive, but sends attempt as the ReceiveRequestAttemptId unless it is empty.
func (c *Client) ReceiveAttempt(ctx context.Context, q Queue, attempt string, limit int, visibility, wait time.Duration) history.Operation {
	operation := history.Operation{Kind: history.Receive, Queue: q.Name, Max: limit, Visibility: orDefault(visibility), Wait: wait, Attempt: attempt}
	return c.recordSQS(ctx, operation, func(ctx context.Context, api *sqs.Client, o *history.Operation) error {
		out, err := api.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{
			QueueUrl: &q.URL, MaxNumberOfMessages: int32(limit), ReceiveRequestAttemptId: optional(attempt),
			VisibilityTimeout: wholeSeconds(visibility), WaitTimeSeconds: wholeSeconds(wait),
			MessageSystemAttributeNames: []types.MessageSystemAttributeName{types.MessageSystemAttributeNameAll},
		})
		if err != nil {
			return err
		}
		for _, m := range out.Messages {
			o.Messages = append(o.Messages, deliveryOf(m))
		}
		return nil
	})
}

func deliveryOf(m types.Message) history.Delivery {
	number := func(name string) int64 {
		n, err := strconv.ParseInt(m.Attributes[name], 10, 64)
		if err != nil {
			return -1 // an invalid value, which the checker will flag
		}
		return n
	}
	return history.Delivery{
		MessageID: aws.ToString(m.MessageId), Handle: aws.ToString(m.ReceiptHandle), Body: aws.ToString(m.Body), MD5: aws.ToString(m.MD5OfBody),
		Count: int(number("ApproximateReceiveCount")), SentAt: number("SentTimestamp"), FirstAt: number("ApproximateFirstReceiveTimestamp"),
		Group: m.Attributes["MessageGroupId"], DedupID: m.Attributes["MessageDeduplicationId"],
		Sequence: history.Sequence(m.Attributes["SequenceNumber"]),
	}
}

func handlesOf(messages []history.Delivery) []string {
	handles := make([]string, len(messages))
	for i, m := range messages {
		handles[i] = m.Handle
	}
	return handles
}

// Delete deletes one message by handle.
func (c *Client) Delete(ctx context.Context, q Queue, handle string) history.Operation {
	operation := history.Operation{Kind: history.Delete, Queue: q.Name, Handle: handle}
	return c.recordSQS(ctx, operation, func(ctx context.Context, api *sqs.Client, _ *history.Operation) error {
		_, err := api.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: &q.URL, ReceiptHandle: &handle})
		return err
	})
}

// Change sets the visibility timeout of one message, in whole seconds from now.
func (c *Client) Change(ctx context.Context, q Queue, handle string, visibility time.Duration) history.Operation {
	operation := history.Operation{Kind: history.Change, Queue: q.Name, Handle: handle, Visibility: visibility}
	return c.recordSQS(ctx, operation, func(ctx context.Context, api *sqs.Client, _ *history.Operation) error {
		_, err := api.ChangeMessageVisibility(ctx, &sqs.ChangeMessageVisibilityInput{
			QueueUrl: &q.URL, ReceiptHandle: &handle, VisibilityTimeout: wholeSeconds(visibility),
		})
		return err
	})
}
