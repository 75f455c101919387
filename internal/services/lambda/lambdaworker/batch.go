package lambdaworker

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/sqs"
)

// batch holds the messages of one function call, from when they are received until they are deleted or released.
type batch struct {
	*dispatcher
	visibility  time.Duration // visibility timeout with which the messages were received
	releaseSlot func()
	memory      int // bytes charged to the poller's memory budget
	event       event
}

// run processes the batch. Canceling ctx, the dispatcher's context, only stops message collection. A running call is
// canceled only by draining, which ends when the node shuts down.
func (b *batch) run(ctx, draining context.Context) {
	m := b.state
	defer m.update(func() { m.batches-- })

	b.collect(ctx, draining)
	m.update(func() { m.collecting-- })

	v := b.call(ctx, draining)
	b.releaseSlot()
	b.poller.memory.release(b.Account, b.function.Group, b.memory)

	b.deferAll(draining, v.deferred, v.delay)
	deleted := b.deleteAll(draining, v.processed)
	m.update(func() { m.stats.Deleted += uint64(deleted) })
}

// verdict lists the messages of a batch to delete (processed) and to defer. All others have failed.
type verdict struct {
	processed []sqs.Receipt
	deferred  []sqs.Receipt
	delay     time.Duration // how long the deferred messages stay invisible
}

// call invokes the function, or defers the messages if time is short or the mapping may no longer make calls.
func (b *batch) call(ctx, draining context.Context) verdict {
	node, m := &b.poller.node, b.state
	if len(b.event.records) == 0 {
		return verdict{}
	}
	receipts := b.event.receipts(nil)
	invocation := delivery.Invocation{Function: b.function.arn, Callee: b.function.callee, Event: b.event.encode(), TraceID: b.event.traceHeader}
	timeout, enough := b.timeLeft(receipts[0])
	if !enough || ctx.Err() != nil || !b.mayCall() {
		return verdict{deferred: receipts}
	}
	invocation.Timeout = timeout

	m.update(func() { m.stats.Running++ })
	b.calls.begin()
	began := node.Elapsed()
	result := node.InvokeFunction(draining, invocation)
	took := node.Elapsed() - began
	b.calls.end(outcomeNames[result.Outcome], took)
	b.poller.countCall(&b.config, result.Outcome)
	m.update(func() { m.stats.Running-- })

	switch {
	case result.Outcome == delivery.NotReached || result.Outcome == delivery.Throttled:
		return verdict{deferred: receipts, delay: b.rejected(result)}
	case result.Outcome == delivery.Failed && draining.Err() != nil: // the function may still be running
		return verdict{deferred: receipts, delay: max(timeout-took, 0)}
	}
	if result.Outcome == delivery.Failed && took >= timeout && timeout < b.function.InvokeTimeout {
		result.Detail += fmt.Sprintf(": the queue's visibility timeout limited the call; raise it above lambda-timeout (%v)", b.function.InvokeTimeout)
	}
	processed := b.processed(result)
	b.finished(len(processed))
	return verdict{processed: processed}
}

// timeLeft returns the timeout for a call that starts now, leaving time to delete the messages before the first one
// becomes visible again. enough is false if Holdfast's own delays have used more than half of the call's time, because
// a timeout would then unfairly count against the messages.
func (b *batch) timeLeft(first sqs.Receipt) (timeout time.Duration, enough bool) {
	full := min(b.function.InvokeTimeout, b.visibility)
	margin := min(time.Second, full/10)
	left := first.ReceivedAt.Add(b.visibility - margin).Sub(b.poller.node.Now())
	return min(full, left), left >= full/2
}

// processed returns the messages for which the function has reported success.
func (b *batch) processed(result delivery.InvokeResult) []sqs.Receipt {
	if result.Outcome != delivery.Succeeded {
		b.callFailed(outcomeNames[result.Outcome], result.Detail)
		return nil
	}
	if !b.ReportBatchItemFailures {
		if listsFailures(result.Response) {
			const detail = "the response lists batchItemFailures, but all messages were deleted, because the mapping lacks ReportBatchItemFailures"
			b.state.recordFailure(failedInResponse, detail, b.poller.node.Now())
			b.oncePerMinute(&b.state.nextIgnored).Warn("event source mapping without ReportBatchItemFailures is deleting messages that its function reports as failed")
		}
		return b.event.receipts(nil)
	}
	failed, err := parseItemFailures(result, b.event.records)
	if err != nil {
		b.callFailed(failedInResponse, err.Error())
		return nil
	}
	if len(failed) > 0 {
		b.callFailed(failedInResponse, fmt.Sprintf("the function reported %d of %d messages as failed", len(failed), len(b.event.records)))
	}
	return b.event.receipts(failed)
}

// rejected records a call that the function did not accept, and returns the length of the backoff.
func (b *batch) rejected(result delivery.InvokeResult) (delay time.Duration) {
	node, m := &b.poller.node, b.state
	var stall Stall
	if result.Outcome == delivery.NotReached {
		stall = StallUnreachable
		b.callFailed(outcomeNames[result.Outcome], result.Detail)
	} else { // throttling is flow control, and is not logged
		m.recordFailure(outcomeNames[result.Outcome], result.Detail, node.Now())
	}
	m.update(func() {
		m.setStall(stall, node.Now())
		delay = m.backoff.rejected(node.Elapsed(), result.RetryAfter)
	})
	return delay
}

// finished updates the statistics, backoff and concurrency ramp after a call that the function accepted.
func (b *batch) finished(processed int) {
	m, invoked := b.state, len(b.event.records)
	m.update(func() {
		m.stats.Invoked += uint64(invoked)
		m.stats.Failed += uint64(invoked - processed)
		m.stats.Failing = processed == 0
		m.setStall("", 0)
		m.backoff.step = 0
		if invoked == b.BatchSize {
			m.ramp.busyAt = b.poller.node.Elapsed()
		}
		if processed == invoked || b.ReportBatchItemFailures {
			m.ramp.failing = false
		} else {
			m.ramp.failed()
		}
	})
}

// callFailed records a failure, and logs it without the detail, which may quote a URL or a message.
func (b *batch) callFailed(kind, detail string) {
	b.state.recordFailure(kind, detail, b.poller.node.Now())
	b.oncePerMinute(&b.state.nextFailed).Warn("event source mapping's function call failed; holdfast function list shows why", "kind", kind)
}

// oncePerMinute rate-limits a warning. If the time in *next, a field of the mapping, has passed, it sets *next a minute
// ahead and returns the mapping's logger. Otherwise it returns a logger that discards its output.
func (b *batch) oncePerMinute(next *time.Duration) *slog.Logger {
	node, m := &b.poller.node, b.state
	now := node.Elapsed()
	m.mu.Lock()
	defer m.mu.Unlock()
	if now < *next {
		return slog.New(slog.DiscardHandler)
	}
	*next = now + time.Minute
	return node.Logger.With("account", b.Account, "queue", b.QueueName, "function", b.Function, "uuid", b.UUID)
}
