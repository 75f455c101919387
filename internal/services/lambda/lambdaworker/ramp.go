package lambdaworker

import (
	"math/rand/v2"
	"time"
)

const (
	initialConcurrency = 5
	rampInterval       = 200 * time.Millisecond // adds 300 concurrent batches per minute, as AWS does
	rampReset          = time.Minute

	minBackoff = time.Second
	maxBackoff = 30 * time.Second
)

// ramp scales a mapping's concurrency limit up under backlog and down on failures. Times are Node.Elapsed values.
type ramp struct {
	level    int
	failing  bool          // the latest call failed
	busyAt   time.Duration // when there was last a backlog or a full batch
	nextStep time.Duration
}

// limit returns the current concurrency limit, which is at most ceiling.
func (r *ramp) limit(now time.Duration, ceiling int) int {
	if r.level == 0 || now-r.busyAt >= rampReset {
		*r = ramp{level: initialConcurrency, busyAt: now, nextStep: now + rampInterval}
	}
	r.level = min(r.level, ceiling)
	return r.level
}

// grow is called when the limit is holding back messages. It raises the limit if a step is due, and returns the limit.
func (r *ramp) grow(now time.Duration, ceiling int) int {
	r.busyAt = now
	switch {
	case r.failing || r.level >= ceiling || now < r.nextStep:
	case now > r.nextStep+time.Second: // a new backlog: wait one interval before growing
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
	until time.Duration // end of the pause, as a Node.Elapsed time
	step  time.Duration // current backoff delay; while positive, only one call at a time probes the function
}

// rejected extends the pause after a rejected call, and returns the remaining pause. Calls that are rejected during the
// same pause count as one backoff step.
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
