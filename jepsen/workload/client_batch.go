package workload

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/jepsen/history"
)

// maxEntries is the maximum number of entries in a batch, and of messages returned by a receive.
const maxEntries = 10

// batchResults collects the per-entry results of a batch response. An entry's ID is its index in the batch.
type batchResults struct {
	entries    []history.Operation
	successful []string
	failed     []types.BatchResultErrorEntry
}

func entryID(i int) *string { return new(strconv.Itoa(i)) }

// succeeded records the success of the entry with the given ID and returns that entry, or a dummy if the ID is unknown.
func (b *batchResults) succeeded(id *string) *history.Operation {
	b.successful = append(b.successful, aws.ToString(id))
	if i, err := strconv.Atoi(aws.ToString(id)); err == nil && i >= 0 && i < len(b.entries) {
		return &b.entries[i]
	}
	return &history.Operation{}
}

// of returns the outcome of the entry with the given ID. a is the response to the batch as a whole.
func (b *batchResults) of(id string, a response) response {
	if a.outcome != history.OK {
		return a
	}
	results := 0
	for _, s := range b.successful {
		if s == id {
			results++
		}
	}
	for _, f := range b.failed {
		if aws.ToString(f.Id) != id {
			continue
		}
		results++
		a.outcome, a.status, a.code = history.Fail, http.StatusBadRequest, aws.ToString(f.Code)
		if !f.SenderFault {
			a.outcome, a.status = history.Info, http.StatusInternalServerError
		}
	}
	switch {
	case results == 0:
		a.outcome, a.code = history.Info, history.NoResult
	case results > 1:
		a.outcome, a.code = history.Info, history.ManyResults
	}
	return a
}

// batch makes one batch request and records each entry as an operation. It does nothing if entries is empty.
func (c *Client) batch(ctx context.Context, entries []history.Operation, call func(context.Context, *sqs.Client, *batchResults) error) []history.Operation {
	if len(entries) == 0 {
		return nil
	}
	for i := range entries {
		entries[i].Batch = len(entries)
	}
	return c.record(entries, func(invoked []history.Operation) {
		results := &batchResults{entries: invoked}
		a := c.doSQS(ctx, 0, func(ctx context.Context, api *sqs.Client) error { return call(ctx, api, results) })
		for i := range invoked {
			results.of(*entryID(i), a).put(&invoked[i])
		}
	})
}

// SendBatch sends up to ten messages in one call.
func (c *Client) SendBatch(ctx context.Context, q Queue, bodies []string) []history.Operation {
	messages := make([]FIFOMessage, len(bodies))
	for i, body := range bodies {
		messages[i].Body = body
	}
	return c.SendFIFO(ctx, q, messages...)
}

// FIFOMessage is a message to send to a FIFO queue.
type FIFOMessage struct{ Body, Group, DedupID string }

// SendFIFO is like SendBatch, but with message group IDs and deduplication IDs.
func (c *Client) SendFIFO(ctx context.Context, q Queue, messages ...FIFOMessage) []history.Operation {
	var entries []history.Operation
	in := &sqs.SendMessageBatchInput{QueueUrl: &q.URL}
	for i, m := range messages {
		entries = append(entries, history.Operation{
			Kind: history.Send, Queue: q.Name, Body: m.Body, Delay: history.QueueDefault, Group: m.Group, DedupID: m.DedupID,
		})
		in.Entries = append(in.Entries, types.SendMessageBatchRequestEntry{
			Id: entryID(i), MessageBody: &m.Body, MessageGroupId: optional(m.Group), MessageDeduplicationId: optional(m.DedupID),
		})
	}
	return c.batch(ctx, entries, func(ctx context.Context, api *sqs.Client, results *batchResults) error {
		out, err := api.SendMessageBatch(ctx, in)
		if err != nil {
			return err
		}
		for _, s := range out.Successful {
			o := results.succeeded(s.Id)
			o.MessageID, o.MD5 = aws.ToString(s.MessageId), aws.ToString(s.MD5OfMessageBody)
			o.Sequence = history.Sequence(aws.ToString(s.SequenceNumber))
		}
		results.failed = out.Failed
		return nil
	})
}

// DeleteBatch deletes up to ten messages in one call.
func (c *Client) DeleteBatch(ctx context.Context, q Queue, handles []string) []history.Operation {
	var entries []history.Operation
	in := &sqs.DeleteMessageBatchInput{QueueUrl: &q.URL}
	for i, handle := range handles {
		entries = append(entries, history.Operation{Kind: history.Delete, Queue: q.Name, Handle: handle})
		in.Entries = append(in.Entries, types.DeleteMessageBatchRequestEntry{Id: entryID(i), ReceiptHandle: &handle})
	}
	return c.batch(ctx, entries, func(ctx context.Context, api *sqs.Client, results *batchResults) error {
		out, err := api.DeleteMessageBatch(ctx, in)
		if err != nil {
			return err
		}
		for _, s := range out.Successful {
			results.succeeded(s.Id)
		}
		results.failed = out.Failed
		return nil
	})
}

// changeBatch sets the visibility timeout of up to ten messages. visibility must be at least one second.
func (c *Client) changeBatch(ctx context.Context, q Queue, handles []string, visibility time.Duration) {
	var entries []history.Operation
	in := &sqs.ChangeMessageVisibilityBatchInput{QueueUrl: &q.URL}
	for i, handle := range handles {
		entries = append(entries, history.Operation{Kind: history.Change, Queue: q.Name, Handle: handle, Visibility: visibility})
		in.Entries = append(in.Entries, types.ChangeMessageVisibilityBatchRequestEntry{
			Id: entryID(i), ReceiptHandle: &handle, VisibilityTimeout: wholeSeconds(visibility),
		})
	}
	c.batch(ctx, entries, func(ctx context.Context, api *sqs.Client, results *batchResults) error {
		out, err := api.ChangeMessageVisibilityBatch(ctx, in)
		if err != nil {
			return err
		}
		for _, s := range out.Successful {
			results.succeeded(s.Id)
		}
		results.failed = out.Failed
		return nil
	})
}
