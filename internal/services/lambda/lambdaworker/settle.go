package lambdaworker

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/sqs"
)

// deleteAll deletes messages, and returns how many it has deleted.
func (b *batch) deleteAll(draining context.Context, receipts []sqs.Receipt) int {
	return b.settle(draining, receipts, func(chunk []sqs.Receipt) sqs.Command {
		return sqs.DeleteMessageBatch{Queue: b.Queue(), Receipts: chunk}
	})
}

// deferAll makes messages visible again after delay, and undoes the increment of their receive counts.
func (b *batch) deferAll(draining context.Context, receipts []sqs.Receipt, delay time.Duration) {
	b.settle(draining, receipts, func(chunk []sqs.Receipt) sqs.Command {
		if delay == 0 && b.poller.node.Machine.Version() >= sqs.ReleaseVersion { // ReleaseMessages works even after the visibility timeout
			return sqs.ReleaseMessages{Queue: b.Queue(), Receipts: chunk}
		}
		c := sqs.ControlMessages{Queue: b.Queue()}
		for _, r := range chunk {
			c.Entries = append(c.Entries, sqs.ControlEntry{Action: sqs.ActionDefer, Receipt: r, Timeout: delay})
		}
		return c
	})
}

// settle executes one command per chunk of ten receipts, and returns the number of receipts that succeeded.
func (b *batch) settle(draining context.Context, receipts []sqs.Receipt, command func([]sqs.Receipt) sqs.Command) int {
	chunks := slices.Collect(slices.Chunk(receipts, sqs.MaxReceivedMessages))
	var settled atomic.Int64
	b.poller.concurrently(len(chunks), func(i int) {
		entries, err := b.execute(draining, command(chunks[i]), chunks[i][0].ReceivedAt.Add(b.visibility))
		for _, rejected := range entries {
			if rejected != nil {
				err = rejected
			} else {
				settled.Add(1)
			}
		}
		if err != nil {
			b.state.recordFailure(failedToSettle, err.Error(), b.poller.node.Now())
		}
	})
	return int(settled.Load())
}

// execute runs an idempotent batch command and returns its per-entry errors. While the cluster is unavailable, it
// retries until the deadline passes or the node drains.
func (b *batch) execute(draining context.Context, c sqs.Command, deadline sqs.Time) ([]*sqs.Error, error) {
	node := &b.poller.node
	for {
		outcome, err := node.Do(context.WithoutCancel(draining), c)
		if err == nil {
			result, _ := outcome.Result.(sqs.BatchResult)
			return result.Errors, outcome.Err
		}
		if node.Now() >= deadline || !ctxtime.Sleep(draining, recheckInterval) {
			return nil, err
		}
	}
}
