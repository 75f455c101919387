package work

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
)

// timeoutGrace is how long a handler has to return after Options.Timeout.
const timeoutGrace = 10 * time.Second

// delivery is one receive of one message. Its requests are strictly sequential, so a heartbeat cannot
// overtake the request that reports the result.
type delivery struct {
	*run
	raw    *types.Message
	policy queuePolicy
	log    *slog.Logger

	// receivedAt and deadline are based on the time before a request is sent, so they are never later than the
	// corresponding times on the server.
	receivedAt time.Time
	// deadline is shortly before the visibility timeout expires. No request is sent after it, because
	// a standard queue would accept the old receipt handle and change another consumer's message.
	deadline time.Time
}

// result is the outcome of one handler call.
type result struct {
	message   *Message // nil if the handler has not returned
	duplicate bool
	err       error
}

// start starts a delivery for each message, which must already hold a concurrency slot. sent is when the receive
// request was sent.
func (r *run) start(messages []types.Message, policy queuePolicy, sent time.Time) {
	n := int64(len(messages))
	r.add(&r.stats.Received, n)
	r.add(&r.stats.InProgress, n)
	r.held.Add(n)
	for i := range messages {
		d := &delivery{run: r, raw: &messages[i], policy: policy, receivedAt: sent}
		d.log = r.log.With("message_id", aws.ToString(d.raw.MessageId), "receive_count", receiveCount(d.raw))
		d.hiddenFor(sent, r.visibility())
		r.deliveries.Go(func() {
			running := d.process()
			r.held.Add(-1)
			if running == nil {
				r.finish()
				return
			}
			go func() {
				<-running
				r.finish()
			}()
		})
	}
}

func (w *Worker) finish() {
	w.add(&w.stats.InProgress, -1)
	w.releaseSlots(1)
}

// process calls the handler and reports its result to the queue. If it abandons a handler that is still running, it
// returns a channel that receives when the handler returns.
func (d *delivery) process() (running <-chan result) {
	switch {
	case d.expired():
		d.lose(errors.New("the receive took too long"))
		return nil
	case d.receiving.Err() != nil:
		d.release()
		return nil
	}
	ctx, cancel := context.WithCancelCause(d.handlers)
	defer cancel(nil)
	stopHeartbeats := d.startHeartbeats(cancel)
	if d.policy.isLastAttempt(receiveCount(d.raw)) { // recheck, because a handler may act on LastAttempt
		d.policy = d.policies.get(ctx, d.Worker, lastAttemptAge)
	}
	if d.options.Timeout > 0 {
		var stop context.CancelFunc
		ctx, stop = context.WithTimeout(ctx, d.options.Timeout)
		defer stop()
	}
	results := make(chan result, 1)
	go d.call(ctx, results)
	res, returned := d.await(ctx, results)
	interrupted := errors.Is(context.Cause(ctx), ErrStopping)
	if !returned {
		d.log.Warn("handler did not return after its context was canceled", "cause", res.err)
		running = results
	}

	switch lost := stopHeartbeats(); {
	case lost != nil:
		d.lose(lost)
	case res.err == nil:
		d.succeed(res.duplicate)
	case interrupted:
		d.unfinished.Store(true)
		d.log.Warn("message interrupted by the shutdown")
		d.release()
	default:
		d.fail(res)
	}
	if d.requests.Err() != nil {
		d.unfinished.Store(true)
	}
	return running
}

// call runs the user's code, and sends exactly one result.
func (d *delivery) call(ctx context.Context, results chan<- result) {
	m := newMessage(d.raw, d.queue, d.policy)
	res := result{message: m, err: errors.New("handler called runtime.Goexit")}
	defer func() {
		if p := recover(); p != nil {
			res.err = fmt.Errorf("panic: %v", p)
			d.log.Error("handler panicked", "panic", p, "stack", string(debug.Stack()))
		}
		if e := classify(res.err); e.class == classThrottled {
			d.pause(e.delay)
		}
		results <- res
	}()
	if d.options.Key != nil {
		m.Key = cmp.Or(d.options.Key(m), m.Key)
	}
	if d.options.Inbox != nil {
		seen, err := d.options.Inbox.Seen(ctx, m.Key)
		if err != nil {
			res.err = fmt.Errorf("inbox: %w", err)
			return
		}
		if seen {
			res.duplicate, res.err = true, nil
			return
		}
	}
	res.err = d.handler(ctx, m)
}

// await waits for the handler, but only for a grace period once its context is done.
func (d *delivery) await(ctx context.Context, results <-chan result) (res result, returned bool) {
	select {
	case res = <-results:
		return res, true
	case <-ctx.Done():
	}
	select {
	case res = <-results:
		return res, true
	case <-time.After(timeoutGrace):
		return result{err: context.Cause(ctx)}, false
	case <-d.handlers.Done():
	}
	select {
	case res = <-results:
		return res, true
	case <-time.After(stopGrace):
		return result{err: context.Cause(ctx)}, false
	}
}
