package lambdaworker

import (
	"math/rand/v2"
	"time"
)

const (
	initialConcurrency = 5
	rampInterval       = 200 * time.Millisecond // 300 more batches a minute, as at AWS
	rampReset          = time.Minute

	minBackoff = time.Second
	maxBackoff = 30 * time.Second
)

// ramp is the number of concurrent batches that a mapping has earned. Times are by Node.Elapsed.
type ramp struct {
	level    int
	failing  bool          // the latest call failed
	busyAt   time.Duration // when there was last a backlog or a full batch
	nextStep time.Duration
}

// limit returns the concurrency in force, which is at most ceiling.
func (r *ramp) limit(now time.Duration, ceiling int) int {
	if r.level == 0 || now-r.busyAt >= rampReset {
		*r = ramp{level: initialConcurrency, busyAt: now, nextStep: now + rampInterval}
	}
	r.level = min(r.level, ceiling)
	return r.level
}

// grow reports that messages are waiting because the limit is reached, and returns the new limit.
func (r *ramp) grow(now time.Duration, ceiling int) int {
	r.busyAt = now
	switch {
	case r.failing || r.level >= ceiling || now < r.nextStep:
	case now > r.nextStep+time.Second: // the backlog is new
		r.nextStep = now + rampInterval
	default:
		r.level++
		r.nextStep += rampInterval
	}
	return min(r.level, ceiling)
}

func (r *ramp) failed() { r.level, r.failing = max(r.level/2, 1), true }

// backoff pauses a mapping whose function is throttled or unreachable. The zero value is no backoff.
type backoff struct {
	until time.Duration // by Node.Elapsed
	step  time.Duration // above 0: one call at a time probes the function
}

// rejected extends the pause, and returns how long it lasts. Calls that are rejected together
// count as one step.
func (b *backoff) rejected(now, retryAfter time.Duration) time.Duration {
	if now >= b.until {
		b.step = min(max(2*b.step, minBackoff), maxBackoff)
		if retryAfter == 0 {
			b.until = now + b.step - rand.N(b.step/4)
		}
	}
	b.until = max(b.until, now+retryAfter)
	return b.until - now
}
