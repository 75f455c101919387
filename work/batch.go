package work

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/aws/smithy-go"
)

const (
	maxBatch    = 10 // SQS limit on entries per batch
	batchLinger = 10 * time.Millisecond
)

var errNoResult = errors.New("the response has no result for this batch entry")

// batcher combines the requests of concurrent deliveries into batch calls.
type batcher struct {
	ctx context.Context
	// send makes one batch call. Results are keyed by entry ID, which is the entry's index in decimal.
	send func(context.Context, []*entry) (results map[string]error, err error)
	// senders is the number of active deliveries. Once all of them have joined a batch, it is sent without waiting for
	// batchLinger.
	senders *atomic.Int64

	mu   sync.Mutex
	open *batch
}

type batch struct {
	entries    []*entry
	full, done chan struct{}
}

type entry struct {
	handle   string
	timeout  time.Duration
	deadline time.Time
	err      error
}

// do adds an entry to a batch and waits for its result. The call ends by the deadline of ctx.
func (b *batcher) do(ctx context.Context, handle string, timeout time.Duration) error {
	e := &entry{handle: handle, timeout: timeout}
	e.deadline, _ = ctx.Deadline()

	b.mu.Lock()
	if b.open == nil {
		b.open = &batch{full: make(chan struct{}), done: make(chan struct{})}
		go b.flush(b.open)
	}
	joined := b.open
	joined.entries = append(joined.entries, e)
	if len(joined.entries) >= min(maxBatch, int(b.senders.Load())) {
		b.open = nil
		close(joined.full)
	}
	b.mu.Unlock()

	<-joined.done
	return e.err
}

func (b *batcher) flush(pending *batch) {
	defer close(pending.done)
	select {
	case <-pending.full:
	case <-time.After(batchLinger):
	}
	b.mu.Lock()
	if b.open == pending {
		b.open = nil
	}
	b.mu.Unlock()

	first := slices.MinFunc(pending.entries, func(x, y *entry) int { return x.deadline.Compare(y.deadline) })
	ctx, cancel := context.WithDeadline(b.ctx, first.deadline)
	defer cancel()
	var results map[string]error
	err := ctx.Err()
	if err == nil {
		results, err = b.send(ctx, pending.entries)
	}
	for i, e := range pending.entries {
		switch result, ok := results[strconv.Itoa(i)]; {
		case err != nil:
			e.err = err
		case ok:
			e.err = result
		default:
			e.err = errNoResult
		}
	}
}

func (w *Worker) sendHeartbeats(ctx context.Context, entries []*entry) (map[string]error, error) {
	in := &sqs.ChangeMessageVisibilityBatchInput{QueueUrl: &w.queueURL}
	for i, e := range entries {
		in.Entries = append(in.Entries, types.ChangeMessageVisibilityBatchRequestEntry{
			Id: aws.String(strconv.Itoa(i)), ReceiptHandle: &e.handle, VisibilityTimeout: seconds(e.timeout),
		})
	}
	out, err := w.client.ChangeMessageVisibilityBatch(ctx, in)
	if err != nil {
		return nil, err
	}
	results := entryErrors(out.Failed)
	for _, e := range out.Successful {
		results[aws.ToString(e.Id)] = nil
	}
	return results, nil
}

func (w *Worker) sendDeletes(ctx context.Context, entries []*entry) (map[string]error, error) {
	in := &sqs.DeleteMessageBatchInput{QueueUrl: &w.queueURL}
	for i, e := range entries {
		in.Entries = append(in.Entries, types.DeleteMessageBatchRequestEntry{Id: aws.String(strconv.Itoa(i)), ReceiptHandle: &e.handle})
	}
	out, err := w.client.DeleteMessageBatch(ctx, in)
	if err != nil {
		return nil, err
	}
	results := entryErrors(out.Failed)
	for _, e := range out.Successful {
		results[aws.ToString(e.Id)] = nil
	}
	return results, nil
}

func entryErrors(failed []types.BatchResultErrorEntry) map[string]error {
	results := map[string]error{}
	for _, e := range failed {
		fault := smithy.FaultServer
		if e.SenderFault {
			fault = smithy.FaultClient
		}
		results[aws.ToString(e.Id)] = &smithy.GenericAPIError{Code: aws.ToString(e.Code), Message: aws.ToString(e.Message), Fault: fault}
	}
	return results
}
