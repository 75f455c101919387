package work

import (
	"context"
	"errors"
	"log/slog"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
)

const (
	// stopGrace is how long a handler has to return after ErrStopping.
	stopGrace = 2 * time.Second
	// releaseTimeout is how long a shutdown waits for the last requests after stopGrace has passed.
	releaseTimeout = 2 * time.Second
)

// Worker consumes one queue.
type Worker struct {
	client   Client
	queueURL string
	queue    string // queue name
	handler  Handler
	options  Options
	log      *slog.Logger
	slots    chan struct{} // one element for each message that is in progress or being received

	warnOfFallback sync.Once

	mu          sync.Mutex
	stats       Stats
	pausedUntil time.Time
}

// New returns a worker for the queue at queueURL. Invalid options are reported by [Worker.Run].
func New(client Client, queueURL string, handler Handler, options Options) *Worker {
	options = options.withDefaults()
	queue := path.Base(queueURL)
	return &Worker{
		client: client, queueURL: queueURL, queue: queue, handler: handler, options: options,
		log: options.Logger.With("queue", queue), slots: make(chan struct{}, max(options.Concurrency, 0)),
	}
}

func (w *Worker) isFIFO() bool { return strings.HasSuffix(w.queue, ".fifo") }

// run is the state of one call of Run.
type run struct {
	*Worker
	// A shutdown cancels these contexts in this order.
	receiving, handlers, requests context.Context

	policies            policyCache
	heartbeats, deletes *batcher
	deliveries          sync.WaitGroup
	held                atomic.Int64 // number of active deliveries
	unfinished          atomic.Bool
}

// Run processes messages until ctx is done, and then shuts down:
//
//  1. It stops receiving. The open long poll ends within 2 seconds, and its messages are released.
//  2. Handlers continue for [Options.StopTimeout], and their messages stay hidden.
//  3. The remaining handlers are canceled with [ErrStopping], and have 2 seconds to return.
//  4. Their messages are released, unless they returned nil. This takes at most 2 seconds.
//
// A released message is visible at once and its receive does not count, so a shutdown sends nothing
// to the dead-letter queue. Run returns [ErrUnfinished] if a message was interrupted, and otherwise nil.
//
// Run also shuts down, and returns the error, if the queue does not exist, the endpoint does not serve
// SQS, or the server rejects ten receives in a row. It retries other errors indefinitely, or ten
// times with [Options.UntilEmpty].
func (w *Worker) Run(ctx context.Context) error {
	if w.handler == nil { // calling it would panic for every message and dead-letter the whole queue
		return errors.New("work: the handler is nil")
	}
	if err := w.options.validate(); err != nil {
		return err
	}
	receiving, stop := context.WithCancel(ctx)
	defer stop()
	requests, cancelRequests := context.WithCancel(context.WithoutCancel(ctx))
	defer cancelRequests()
	handlers, cancelHandlers := context.WithCancelCause(requests)
	r := &run{Worker: w, receiving: receiving, handlers: handlers, requests: requests}
	r.heartbeats = &batcher{ctx: requests, send: w.sendHeartbeats, senders: &r.held}
	r.deletes = &batcher{ctx: requests, send: w.sendDeletes, senders: &r.held}

	go func() {
		<-receiving.Done()
		select {
		case <-time.After(w.options.StopTimeout):
		case <-w.options.ForceStop:
		case <-requests.Done():
		}
		cancelHandlers(ErrStopping)
		ctxtime.Sleep(requests, stopGrace+releaseTimeout)
		cancelRequests()
	}()

	err := r.receiveLoop()
	if err != nil {
		stop()
	}
	r.deliveries.Wait()
	if r.unfinished.Load() {
		return errors.Join(err, ErrUnfinished)
	}
	return err
}
