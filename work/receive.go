package work

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/lib/sdkhttp"
)

const (
	// pollWait is short so that a shutdown can wait for the open long poll. Aborting the poll could lose a response in
	// flight, whose messages would stay hidden and be charged an extra receive.
	pollWait = 2 * time.Second

	maxReceiveFailures = 10
)

// receiveLoop receives messages and starts a delivery for each, until the worker should stop receiving.
func (r *run) receiveLoop() error {
	received, failures, rejections := 0, 0, 0 // failures and rejections count consecutive errors
	reached := false                          // a receive has succeeded
	for r.options.MaxMessages == 0 || received < r.options.MaxMessages {
		slots := r.acquireSlots(r.batchSize(received))
		if slots == 0 {
			return nil
		}
		policy := r.policies.get(r.receiving, r.Worker, policyRefresh)
		idle, sent := r.held.Load() == 0, time.Now()
		messages, err := r.receive(slots)
		r.releaseSlots(slots - len(messages))
		received += len(messages)
		r.start(messages, policy, sent)

		if err == nil {
			failures, rejections, reached = 0, 0, true
			if r.options.UntilEmpty && idle && len(messages) == 0 {
				return r.checkEmpty()
			}
			continue
		}
		if r.receiving.Err() != nil {
			return nil
		}
		if !reached && isPlainNotFound(err) { // after a success, a 404 more likely means a proxy without backends
			return fmt.Errorf("receive from queue %s: the endpoint does not serve SQS (use Holdfast's API port, not the admin port): %w", r.queue, err)
		}
		failures++
		rejections++
		if !isRejection(err) {
			rejections = 0
		}
		_, gone := errors.AsType[*types.QueueDoesNotExist](err)
		if gone || rejections >= maxReceiveFailures || r.options.UntilEmpty && failures >= maxReceiveFailures {
			return fmt.Errorf("receive from queue %s: %w", r.queue, err)
		}
		r.log.Warn("receive failed", "err", err)
		r.policies.forgetFailure()
		ctxtime.Sleep(r.receiving, fullJitter(time.Second, 30*time.Second, failures))
	}
	return nil
}

// checkEmpty returns an error if a receive found nothing only because the queue is paused.
func (r *run) checkEmpty() error {
	if p, err := r.readPolicy(r.receiving); err == nil && p.paused && p.hasVisible {
		return fmt.Errorf("queue %s is paused and still has visible messages", r.queue)
	}
	return nil
}

// batchSize returns the maximum number of messages for the next receive.
func (r *run) batchSize(received int) int {
	switch {
	case r.isFIFO(): // a larger batch could hold two messages of one group
		return 1
	case r.options.MaxMessages > 0:
		return min(maxBatch, r.options.MaxMessages-received)
	}
	return maxBatch
}

// acquireSlots waits for a free concurrency slot and for any pause to end, then takes up to limit slots. It returns the
// number taken, or 0 if the worker is stopping.
func (r *run) acquireSlots(limit int) int {
	select {
	case r.slots <- struct{}{}:
	case <-r.receiving.Done():
		return 0
	}
	for r.receiving.Err() == nil && r.pauseLeft() > 0 {
		ctxtime.Sleep(r.receiving, r.pauseLeft())
	}
	if r.receiving.Err() != nil {
		r.releaseSlots(1)
		return 0
	}
	for n := 1; n < limit; n++ {
		select {
		case r.slots <- struct{}{}:
		default:
			return n
		}
	}
	return limit
}

func (w *Worker) releaseSlots(n int) {
	for range n {
		<-w.slots
	}
}

// pause keeps the worker from receiving for at least d.
func (w *Worker) pause(d time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if until := time.Now().Add(d); until.After(w.pausedUntil) {
		w.pausedUntil = until
	}
}

func (w *Worker) pauseLeft() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Until(w.pausedUntil)
}

func (r *run) receive(limit int) ([]types.Message, error) {
	if err := r.receiving.Err(); err != nil {
		return nil, err
	}
	// The visibility timeout is counted from before the request, so the wait must not use it up.
	wait := min(pollWait, r.visibility()/3)
	ctx, cancel := context.WithTimeout(r.requests, wait+requestTimeout)
	defer cancel()
	out, err := r.client.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{
		QueueUrl: &r.queueURL, MaxNumberOfMessages: int32(limit), WaitTimeSeconds: seconds(wait), VisibilityTimeout: seconds(r.visibility()),
		MessageAttributeNames:       []string{"All"},
		MessageSystemAttributeNames: []types.MessageSystemAttributeName{types.MessageSystemAttributeNameAll},
	}, func(o *sqs.Options) { o.HTTPClient = sdkhttp.PlainBodies{Client: o.HTTPClient} }) // prevents lost responses, which would use up an attempt
	if err != nil {
		return nil, err
	}
	return out.Messages[:min(limit, len(out.Messages))], nil
}

func seconds(d time.Duration) int32 { return int32(d / time.Second) }
