package work

import (
	"errors"
	"fmt"
	"time"
)

var (
	// ErrVisibilityLost cancels a handler when the worker can no longer keep its message hidden.
	// Another consumer may receive the message, so the worker ignores the handler's result.
	ErrVisibilityLost = errors.New("the visibility timeout could not be extended")
	// ErrStopping cancels a handler that is still running after [Options.StopTimeout].
	ErrStopping = errors.New("the worker is stopping")
	// ErrUnfinished is returned by [Worker.Run] if the shutdown interrupted the work on a message.
	ErrUnfinished = errors.New("the worker stopped before all messages in progress were finished")
)

// RetryAfter returns an error that makes the worker retry the message after d instead of the usual backoff.
//
// Here and in [Defer] and [Throttled], d is rounded up to whole seconds and ends at most 12 hours after the receive.
// The cause may be nil, and the result may be wrapped.
func RetryAfter(d time.Duration, cause error) error {
	return &classError{classRetryAfter, clampDelay(d), cause}
}

// Defer returns an error for a healthy message that cannot be processed yet. The message is retried
// after d, and this receive does not count towards the queue's maxReceiveCount.
func Defer(d time.Duration, cause error) error {
	return &classError{classDeferred, clampDelay(d), cause}
}

// Throttled returns an error for a dependency that rejects all work for now. The message is deferred
// as by [Defer], and the worker starts no receive for d, which is at least a second.
func Throttled(d time.Duration, cause error) error {
	return &classError{classThrottled, clampDelay(max(d, time.Second)), cause}
}

// Permanent returns an error for a message that no retry can help. The message is moved to the
// dead-letter queue at once. On a FIFO queue with the attribute ParkAfterReceives, its group is
// parked instead. On a queue with neither, it is retried like any other. The cause may be nil.
func Permanent(cause error) error { return &classError{class: classPermanent, cause: cause} }

type class int

const (
	classTransient class = iota
	classRetryAfter
	classDeferred
	classThrottled
	classPermanent
)

// classError is a handler error whose class determines what happens to the message.
type classError struct {
	class class
	delay time.Duration
	cause error
}

// classify returns the outermost classError in err's chain, or else a transient one.
func classify(err error) *classError {
	if e, ok := errors.AsType[*classError](err); ok {
		return e
	}
	return &classError{cause: err}
}

func (e *classError) Error() string {
	text := "permanent failure"
	switch e.class {
	case classRetryAfter:
		text = fmt.Sprint("retry after ", e.delay)
	case classDeferred:
		text = fmt.Sprint("deferred for ", e.delay)
	case classThrottled:
		text = fmt.Sprint("throttled for ", e.delay)
	}
	if e.cause == nil {
		return text
	}
	return text + ": " + e.cause.Error()
}

func (e *classError) Unwrap() error { return e.cause }

// clampDelay rounds d up to whole seconds, and limits it to the valid range of a visibility timeout.
func clampDelay(d time.Duration) time.Duration {
	return (min(max(d, 0), maxVisibility) + time.Second - 1).Truncate(time.Second)
}
