package lambdaworker

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// maxParallelReceives is the maximum number of concurrent receives per batch.
const maxParallelReceives = 16

// collect fills the batch until it is full or the batching window ends. It stops early if the dispatcher cancels ctx.
func (b *batch) collect(ctx, draining context.Context) {
	node := &b.poller.node
	want := sqs.MaxReceivedMessages
	for {
		want = min(want, b.BatchSize-len(b.event.records))
		before, messages := len(b.event.records), b.receive(ctx, want)
		if !b.addAll(draining, messages) || len(b.event.records) == 0 || len(b.event.records) == b.BatchSize {
			return
		}
		if len(b.event.records) == before && b.slotIsWanted() {
			return
		}
		if len(messages) == want { // grow gradually, so that few messages are left over when the event hits its size limit
			want = min(2*want, maxParallelReceives*sqs.MaxReceivedMessages)
		}
		if !b.awaitMore(ctx, b.event.records[0].receipt.ReceivedAt.Add(b.BatchingWindow).Sub(node.Now())) {
			return
		}
	}
}

// slotIsWanted reports whether another caller is waiting for one of the function's concurrency slots. If so, a batch
// that has stopped growing ends its batching window early.
func (b *batch) slotIsWanted() bool { return b.poller.node.FunctionSlots.HasWaiters(b.function.Group) }

// awaitMore reports whether more messages became available within the rest of the batching window.
func (b *batch) awaitMore(ctx context.Context, window time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, window)
	defer cancel()
	for ctx.Err() == nil && b.mayCall() {
		q, exists := b.poller.readQueue(b.Queue())
		if !exists || q.Available > 0 {
			return exists
		}
		if b.slotIsWanted() {
			return false
		}
		wait, cancel := context.WithTimeout(ctx, recheckInterval)
		b.poller.node.AwaitMessages(wait, b.Queue())
		cancel()
	}
	return false
}

// receive returns up to count messages.
func (b *batch) receive(ctx context.Context, count int) []worker.Message {
	node := &b.poller.node
	results := make([][]worker.Message, (count+sqs.MaxReceivedMessages-1)/sqs.MaxReceivedMessages)
	var failed atomic.Bool
	b.poller.concurrently(len(results), func(i int) {
		c := sqs.ReceiveMessage{Queue: b.Queue(), VisibilityTimeout: b.visibility}
		c.MaxMessages = min(count-i*sqs.MaxReceivedMessages, sqs.MaxReceivedMessages)
		var err error
		if results[i], err = node.Receive(ctx, c); err != nil {
			b.state.recordFailure(failedToReceive, err.Error(), node.Now())
			failed.Store(true)
		}
	})
	if failed.Load() {
		ctxtime.Sleep(ctx, retryInterval)
	}
	return slices.Concat(results...)
}

// addAll adds messages to the event in order, and reports whether the event can take more. It stops at the first
// message that does not fit or cannot be read and defers the rest, to preserve the order within FIFO groups.
func (b *batch) addAll(draining context.Context, messages []worker.Message) (more bool) {
	var filtered, rest []sqs.Receipt
	more = b.mayCall() // an update may have replaced the filters during the receive
	for i := range messages {
		m := &messages[i]
		result := doesNotFit
		if more {
			result = b.add(draining, m)
		}
		switch result {
		case added:
		case noMatch:
			filtered = append(filtered, m.Receipt)
		case doesNotFit:
			more, rest = false, append(rest, m.Receipt)
		case unreadable:
			more = false
		}
	}
	b.countPolled(len(messages), len(filtered))
	b.deferAll(draining, rest, 0)
	b.deleteAll(draining, filtered)
	return more
}

// addResult is the outcome of trying to add a message to a batch's event.
type addResult int

const (
	added addResult = iota
	noMatch
	doesNotFit
	unreadable
)

func (b *batch) add(ctx context.Context, m *worker.Message) addResult {
	node, memory := &b.poller.node, b.poller.memory
	memory.readers <- struct{}{}
	defer func() { <-memory.readers }()

	content, err := node.Read(ctx, m)
	if err != nil {
		b.state.recordFailure(failedToRead, err.Error(), node.Now())
		return unreadable
	}
	settings := node.Machine.Settings()
	r := b.newRecord(&settings, &m.Received, &content)
	if len(b.filters) > 0 && !sns.MatchRecord(b.filters, string(r.json)) {
		return noMatch
	}
	bytes := cap(r.json)
	if b.memory == 0 {
		bytes += callBytes
	}
	if !b.event.fits(r) || !memory.tryAcquire(b.Account, b.function.Group, bytes) {
		return doesNotFit
	}
	b.memory += bytes
	b.event.add(r, content.TraceHeader)
	return added
}

func (b *batch) countPolled(polled, filtered int) {
	m := b.state
	m.mu.Lock()
	m.stats.Polled += uint64(polled)
	m.stats.Filtered += uint64(filtered)
	m.mu.Unlock()
	if filtered > 0 {
		b.oncePerMinute(&m.nextFiltered).Warn("event source mapping is deleting messages that match no filter")
	}
}
