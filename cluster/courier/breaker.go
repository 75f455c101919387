package courier

import (
	"time"

	"holdfast.internal/sns"
)

// A circuit breaker is open after breakerFailures in a row, until a success or until
// breakerTime has passed without a failure.
const (
	breakerFailures = 5
	breakerTime     = 30 * time.Second
)

// breaker is the run of retryable failures that a subscription is in.
type breaker struct {
	failures    uint32
	first, last sns.Time
}

// breakerOf goes on from what earlier leaders have reported.
func breakerOf(h sns.Health) breaker {
	return breaker{failures: h.Failures, first: h.FailingSince, last: h.LastFailure.At}
}

func (b *breaker) failing() bool { return b.failures > 0 }

func (b *breaker) open(now sns.Time) bool {
	return b.failures >= breakerFailures && now < b.last.Add(breakerTime)
}

// note takes in the end of an attempt. A permanent failure is about one message, and says
// nothing of the endpoint.
func (b *breaker) note(now sns.Time, v sns.Verdict) {
	switch {
	case v == sns.Succeeded:
		*b = breaker{}
	case v == sns.Retryable && b.failing():
		b.failures, b.last = b.failures+1, now
	case v == sns.Retryable:
		*b = breaker{failures: 1, first: now, last: now}
	}
}
