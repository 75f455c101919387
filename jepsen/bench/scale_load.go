package bench

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// stockBody is the body size of backlog messages. Only the number of messages could slow a node down, and small
	// bodies save time and disk space.
	stockBody = 64
	// stockProgress is the number of backlog messages between progress reports.
	stockProgress = 2_000_000
)

// scaleLoad is a node at one size of a dimension, and its clients.
type scaleLoad struct {
	options  Options
	size     int
	progress io.Writer
	target   *target
	workers  []*worker
	begun    atomic.Int64 // number of operations started, which also selects the queue and group
}

// open creates the workers, and uses them to create the given number of queues.
func (l *scaleLoad) open(ctx context.Context, queues int) error {
	o := l.options
	o.Duration += fillTimeout // extends the deadline of the connections
	l.target.queues = make([]string, queues)
	l.workers = newWorkers(l.target, phaseCycle, o)
	return l.share(ctx, queues, func(w *worker, n int) {
		r := w.requests[callCreateQueue]
		r.reset()
		createQueueBody(r, o, "scale-"+strconv.Itoa(n))
		queue, _ := w.fields.find(w.do(ctx, r.finish()), w.fields.queueURL)
		l.target.queues[n] = string(queue)
	})
}

// stock sends l.size messages, rounded up to whole batches, to the first queue.
func (l *scaleLoad) stock(ctx context.Context) error {
	for _, w := range l.workers {
		small := w.shape
		small.queueURL, small.body, small.batch = l.target.queues[0], stockBody, maxBatch
		small.fill(w.requests[callSendBatch], callSendBatch)
	}
	return l.share(ctx, (l.size+maxBatch-1)/maxBatch, func(w *worker, n int) {
		sent := n * maxBatch
		if sent > 0 && sent%stockProgress == 0 {
			_, _ = fmt.Fprintf(l.progress, "  %d messages sent\n", sent)
		}
		w.group = sent
		w.send(ctx, callSendBatch)
	})
}

// run runs operations for d, at least one per worker, and returns the number of operations.
func (l *scaleLoad) run(ctx context.Context, d time.Duration) (int64, error) {
	before, end := l.begun.Load(), time.Now().Add(d)
	err := l.repeat(ctx, func(w *worker) bool {
		l.operate(ctx, w)
		return time.Now().Before(end)
	})
	return l.begun.Load() - before, err
}

// operate sends a message, receives a message, and deletes the received message.
func (l *scaleLoad) operate(ctx context.Context, w *worker) {
	n := int(l.begun.Add(1))
	if queue := l.target.queues[n%len(l.target.queues)]; queue != w.shape.queueURL {
		w.shape.queueURL = queue
		w.shape.fill(w.requests[callSend], callSend)
		w.shape.fill(w.requests[callReceive], callReceive)
	}
	w.group = n
	w.send(ctx, callSend)
	for w.errors == 0 && ctx.Err() == nil {
		if handles := w.receive(ctx, callReceive); len(handles) > 0 {
			w.remove(ctx, callDelete, handles)
			return
		}
	}
}

// share calls task once for each n below count, distributing the calls over the workers.
func (l *scaleLoad) share(ctx context.Context, count int, task func(w *worker, n int)) error {
	var taken atomic.Int64
	return l.repeat(ctx, func(w *worker) bool {
		n := int(taken.Add(1)) - 1
		if n < count {
			task(w, n)
		}
		return n < count
	})
}

// repeat calls step in a loop for each worker, until step returns false or any worker's request fails.
func (l *scaleLoad) repeat(ctx context.Context, step func(*worker) (more bool)) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var group sync.WaitGroup
	for _, w := range l.workers {
		group.Go(func() {
			for more := true; more && ctx.Err() == nil; {
				if more = step(w); w.first != nil {
					fail(w.first)
				}
			}
		})
	}
	group.Wait()
	return context.Cause(ctx)
}
