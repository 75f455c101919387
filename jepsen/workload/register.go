package workload

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/jepsen/history"
)

// registerTag is the key of the queue tag that serves as a read/write register.
const registerTag = "register"

// Register is a load that writes and reads one tag of a queue through every node,
// ready or not. No value is written twice.
type Register struct {
	Clients []Client // one client per node
	Queue   Queue
	Pause   time.Duration // interval between writes, and between reads, on each node
}

// Drive writes and reads until ctx ends. Calls in progress are allowed to finish.
//
// Each read starts without waiting for the previous one. Only a read that reaches a hung node after the other nodes
// have accepted newer writes can reveal a stale response.
func (r Register) Drive(ctx context.Context) {
	var calls sync.WaitGroup
	uncut := context.WithoutCancel(ctx)
	for node, client := range r.Clients {
		client.Process = node
		calls.Go(func() {
			for i := 1; ctx.Err() == nil; i++ {
				client.Tag(uncut, r.Queue, fmt.Sprintf("%d-%d", node, i))
				time.Sleep(r.Pause)
			}
		})
		calls.Go(func() {
			for i := 1; ctx.Err() == nil; i++ {
				reader := client
				reader.Process += i * len(r.Clients)
				calls.Go(func() { reader.ReadTag(uncut, r.Queue) })
				time.Sleep(r.Pause)
			}
		})
	}
	calls.Wait()
}

// Tag writes value to the queue tag that serves as the register.
func (c *Client) Tag(ctx context.Context, q Queue, value string) history.Operation {
	operation := history.Operation{Kind: history.Tag, Queue: q.Name, Body: value}
	return c.recordSQS(ctx, operation, func(ctx context.Context, api *sqs.Client, _ *history.Operation) error {
		_, err := api.TagQueue(ctx, &sqs.TagQueueInput{QueueUrl: &q.URL, Tags: map[string]string{registerTag: value}})
		return err
	})
}

// ReadTag reads the queue tag that serves as the register. The value is empty before the first write.
func (c *Client) ReadTag(ctx context.Context, q Queue) history.Operation {
	operation := history.Operation{Kind: history.ReadTag, Queue: q.Name}
	return c.recordSQS(ctx, operation, func(ctx context.Context, api *sqs.Client, o *history.Operation) error {
		out, err := api.ListQueueTags(ctx, &sqs.ListQueueTagsInput{QueueUrl: &q.URL})
		if err == nil {
			o.Value = out.Tags[registerTag]
		}
		return err
	})
}
