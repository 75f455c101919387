package workload

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strconv"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/jepsen/history"
)

// visibilityTimeout is the queue attribute that the CreateQueue, Set and Get operations write and read.
const visibilityTimeout = "VisibilityTimeout"

// CreateQueue creates a queue with the given attributes. It is not recorded.
func (c *Client) CreateQueue(ctx context.Context, name string, attributes map[string]string) (Queue, error) {
	var out struct{ QueueUrl string } //nolint:revive // the name on the wire
	err := c.Call(ctx, "CreateQueue", map[string]any{"QueueName": name, "Attributes": attributes}, &out)
	return Queue{Name: name, URL: out.QueueUrl}, err
}

// removeQueue deletes the named queue if it exists. The requests are not recorded.
func (c *Client) removeQueue(ctx context.Context, name string) error {
	var found struct{ QueueUrl string } //nolint:revive // the name on the wire
	err := c.Call(ctx, "GetQueueUrl", map[string]any{"QueueName": name}, &found)
	if err == nil {
		err = c.Call(ctx, "DeleteQueue", found, nil)
	}
	if refusal, ok := errors.AsType[*RefusedError](err); ok && refusal.Code == history.NoSuchQueue {
		return nil
	}
	return err
}

// Count reads a queue's numbers of visible, in-flight and delayed messages.
func (c *Client) Count(ctx context.Context, q Queue) history.Operation {
	operation := history.Operation{Kind: history.Count, Queue: q.Name}
	return c.recordSQS(ctx, operation, func(ctx context.Context, api *sqs.Client, o *history.Operation) error {
		names := []types.QueueAttributeName{"ApproximateNumberOfMessages", "ApproximateNumberOfMessagesNotVisible", "ApproximateNumberOfMessagesDelayed"}
		out, err := api.GetQueueAttributes(ctx, &sqs.GetQueueAttributesInput{QueueUrl: &q.URL, AttributeNames: names})
		if err != nil {
			return err
		}
		for i, field := range []*int{&o.Visible, &o.InFlight, &o.Delayed} {
			if *field, err = strconv.Atoi(out.Attributes[string(names[i])]); err != nil {
				return fmt.Errorf("no %s", names[i])
			}
		}
		return nil
	})
}

// manage performs and records a queue-level operation. value is the VisibilityTimeout or tag value to write, if any.
func (c *Client) manage(ctx context.Context, kind history.Kind, q Queue, value string) history.Operation {
	switch kind {
	case history.Tag:
		return c.Tag(ctx, q, value)
	case history.ReadTag:
		return c.ReadTag(ctx, q)
	}
	operation := history.Operation{Kind: kind, Queue: q.Name, Body: value}
	return c.recordSQS(ctx, operation, func(ctx context.Context, api *sqs.Client, o *history.Operation) (err error) {
		attributes := map[string]string{visibilityTimeout: value}
		switch kind {
		case history.CreateQueue:
			_, err = api.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: &q.Name, Attributes: attributes})
		case history.DeleteQueue:
			_, err = api.DeleteQueue(ctx, &sqs.DeleteQueueInput{QueueUrl: &q.URL})
		case history.Purge:
			_, err = api.PurgeQueue(ctx, &sqs.PurgeQueueInput{QueueUrl: &q.URL})
		case history.Set:
			_, err = api.SetQueueAttributes(ctx, &sqs.SetQueueAttributesInput{QueueUrl: &q.URL, Attributes: attributes})
		case history.Get:
			var out *sqs.GetQueueAttributesOutput
			in := &sqs.GetQueueAttributesInput{QueueUrl: &q.URL, AttributeNames: []types.QueueAttributeName{visibilityTimeout}}
			if out, err = api.GetQueueAttributes(ctx, in); err == nil {
				o.Value = out.Attributes[visibilityTimeout]
			}
		default:
			err = fmt.Errorf("%s is not a queue operation", kind)
		}
		return err
	})
}

// listQueues lists the queues whose names have a prefix, in small pages.
func (c *Client) listQueues(ctx context.Context, prefix string) history.Operation {
	operation := history.Operation{Kind: history.ListQueues, Queue: prefix}
	return c.recordSQS(ctx, operation, func(ctx context.Context, api *sqs.Client, o *history.Operation) error {
		pages := sqs.NewListQueuesPaginator(api, &sqs.ListQueuesInput{QueueNamePrefix: &prefix, MaxResults: aws.Int32(2)})
		for pages.HasMorePages() {
			page, err := pages.NextPage(ctx)
			if err != nil {
				return err
			}
			for _, url := range page.QueueUrls {
				o.Names = append(o.Names, path.Base(url))
			}
		}
		return nil
	})
}
