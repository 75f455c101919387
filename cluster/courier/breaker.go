package courier

import (
	"time"

	"holdfast.internal/sns"
)

// A circuit breaker opens after breakerFailures consecutive retryable failures. It closes on a success, or after
// breakerTime without a failure.
const (
	breakerFailures = 5
	breakerTime     = 30 * time.Second
)

// breaker is a subscription's circuit breaker. It tracks the current streak of retryable failures.
type breaker struct {
	failures    uint32
	first, last sns.Time
}

// breakerOf restores a breaker from the failures that earlier leaders recorded in the replicated state.
func breakerOf(h sns.Health) breaker {
	return breaker{failures: h.Failures, first: h.FailingSince, last: h.LastFailure.At}
}

func (b *breaker) failing() bool { return b.failures > 0 }

func (b *breaker) open(now sns.Time) bool {
	return b.failures >= breakerFailures && now < b.last.Add(breakerTime)
}

// note records the verdict of an attempt. It ignores a permanent failure, which concerns one message and implies
// nothing about the endpoint's health. A handler error shows that the endpoint is reachable.
func (b *breaker) note(now sns.Time, v sns.Verdict) {
	switch {
	case v == sns.Succeeded, v == sns.HandlerError:
		*b = breaker{}
	case v == sns.Retryable && b.failing():
		b.failures, b.last = b.failures+1, now
	case v == sns.Retryable:
		*b = breaker{failures: 1, first: now, last: now}
	}
}
