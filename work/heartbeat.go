package work

import (
	"cmp"
	"context"
	"errors"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
)

const (
	minVisibility = 3 * time.Second // a long poll waits at most a third of the timeout, and at least 1 s
	maxVisibility = 12 * time.Hour  // the limit of SQS, counted from the receive
)

var (
	errExpired = errors.New("the visibility timeout has expired")
	errTooLong = errors.New("SQS hides a message for at most 12 hours; record longer jobs in a database and delete their messages")
)

func (w *Worker) visibility() time.Duration { return clampDelay(w.options.VisibilityTimeout) }

// hiddenFor updates the deadline after a request, sent at time sent, has set the visibility timeout.
func (d *delivery) hiddenFor(sent time.Time, timeout time.Duration) {
	margin := min(d.visibility()/6, 5*time.Second)
	d.deadline = sent.Add(timeout - margin)
}

// expired reports whether the deadline has passed. It also checks the wall clock, because the monotonic clock stops
// while a machine is suspended.
func (d *delivery) expired() bool {
	now := time.Now()
	return !now.Before(d.deadline) || !now.Round(0).Before(d.deadline)
}

// capped shortens a visibility timeout so that it ends within 12 hours of the receive, as SQS requires.
func (d *delivery) capped(timeout time.Duration) time.Duration {
	left := maxVisibility - time.Since(d.receivedAt) - time.Second
	return max(0, min(timeout, left.Truncate(time.Second)))
}

// startHeartbeats keeps extending the visibility timeout, and cancels the handler if that fails. stop waits for any
// heartbeat in flight, and returns an error if the message may have become visible.
func (d *delivery) startHeartbeats(cancelHandler context.CancelCauseFunc) (stop func() error) {
	ctx, cancel := context.WithCancel(d.requests)
	done := make(chan error, 1)
	go func() {
		err := d.keepHidden(ctx)
		if err != nil {
			cancelHandler(ErrVisibilityLost)
		}
		done <- err
	}()
	return func() error {
		cancel()
		return <-done
	}
}

// keepHidden extends the visibility timeout until ctx is done. It returns nil if the message is
// still hidden then.
func (d *delivery) keepHidden(ctx context.Context) error {
	sent, timeout := d.receivedAt, d.visibility()
	for ctxtime.Sleep(ctx, time.Until(sent.Add(d.visibility()/3))) {
		err := d.retry(ctx, func(ctx context.Context) error {
			sent, timeout = time.Now(), d.capped(d.visibility())
			return d.heartbeats.do(ctx, *d.raw.ReceiptHandle, timeout)
		})
		switch {
		case err == nil:
			d.hiddenFor(sent, timeout)
		case isRejection(err) || d.expired():
			return err
		}
		if err == nil && timeout < d.visibility() && ctxtime.Sleep(ctx, time.Until(d.deadline)) {
			return errTooLong
		}
	}
	if d.expired() {
		return errExpired
	}
	return nil
}

// retry repeats a request until it succeeds, is rejected or the deadline passes. When ctx is done, it
// starts no further attempt, but still waits for the current one.
func (d *delivery) retry(ctx context.Context, request func(context.Context) error) (err error) {
	for attempt := 1; !d.expired(); attempt++ {
		requestCtx, cancel := context.WithTimeout(d.requests, min(requestTimeout, time.Until(d.deadline)))
		err = request(requestCtx)
		cancel()
		if err == nil || isRejection(err) && (!isEndedSession(err) || attempt >= maxExpiredAttempts) {
			return err
		}
		if !ctxtime.Sleep(ctx, min(fullJitter(200*time.Millisecond, 2*time.Second, attempt), time.Until(d.deadline))) {
			return err
		}
	}
	return cmp.Or(err, errExpired)
}
