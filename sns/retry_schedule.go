package sns

import (
	"sort"
	"time"
)

// RetrySchedule defines the delays between delivery attempts, in four phases (SNS developer guide, "Message delivery
// retries").
type RetrySchedule struct {
	immediate   int // number of retries without delay
	short       int // number of retries at the minimum delay (least)
	backoff     []time.Duration
	long        int // number of retries at the maximum delay (most)
	least, most time.Duration
}

// The fixed schedules for Lambda and email, which delivery policies cannot change.
var (
	functionRetries = RetrySchedule{immediate: 3, short: 2, long: 100_000, least: time.Second, most: 20 * time.Second}.withBackoff(10, "exponential")
	mailRetries     = RetrySchedule{short: 2, long: 38, least: 10 * time.Second, most: 10 * time.Minute}.withBackoff(10, "exponential")
)

// parseRetrySchedule parses a retry policy that is already validated and has all its members.
func parseRetrySchedule(text string) RetrySchedule {
	policy, _ := parseMembers(text)
	number := func(name string) int {
		n, _ := policy.number(name, 0)
		return n
	}
	r := RetrySchedule{
		immediate: number("numNoDelayRetries"), short: number("numMinDelayRetries"), long: number("numMaxDelayRetries"),
		least: time.Duration(number("minDelayTarget")) * time.Second, most: time.Duration(number("maxDelayTarget")) * time.Second,
	}
	function, _ := plain(policy.value("backoffFunction"))
	return r.withBackoff(number("numRetries")-r.immediate-r.short-r.long, function)
}

// withBackoff adds n delays that rise from r.least to r.most, in whole milliseconds. AWS documents the first and last
// delay, but shows the curves between them only as a picture.
func (r RetrySchedule) withBackoff(n int, function string) RetrySchedule {
	if n <= 0 {
		return r
	}
	least, most, last := r.least.Milliseconds(), r.most.Milliseconds(), int64(n-1)
	var curve func(i int64) int64
	switch function {
	case "arithmetic":
		curve = func(i int64) int64 { return least + (most-least)*i*(i+last)/(2*last*last) }
	case "geometric":
		ratio := sort.Search(maxRetryTime*ratioOne, func(ratio int) bool { return grow(least, int64(ratio), last, most) == most })
		curve = func(i int64) int64 { return grow(least, int64(ratio), i, most) }
	case "exponential":
		curve = func(i int64) int64 { return grow(least, 2*ratioOne, i, most) }
	default:
		curve = func(i int64) int64 { return least + (most-least)*i/last }
	}
	for i := range last {
		r.backoff = append(r.backoff, time.Duration(curve(i))*time.Millisecond)
	}
	r.backoff = append(r.backoff, r.most)
	return r
}

// ratioOne represents 1.0 in the fixed-point ratio that grow takes.
const ratioOne = 1 << 19

// grow returns ms × (ratio/ratioOne)ⁿ, capped at most. It computes in microseconds, which cannot overflow: an hour
// in microseconds times the largest ratio is below 2⁶³.
func grow(ms, ratio, n, most int64) int64 {
	us := ms * 1000
	for ; n > 0 && us < most*1000; n-- {
		us = us * ratio / ratioOne
	}
	return min(us/1000, most)
}

// delay returns the wait before the given retry (counted from 1), or false if the retries are exhausted.
func (r *RetrySchedule) delay(retry int) (time.Duration, bool) {
	switch i := retry - 1 - r.immediate - r.short; {
	case retry <= r.immediate:
		return 0, true
	case i < 0:
		return r.least, true
	case i < len(r.backoff):
		return r.backoff[i], true
	default:
		return r.most, i < len(r.backoff)+r.long
	}
}

// Span returns the schedule's maximum total duration, assuming that no attempt takes longer than timeout.
func (r *RetrySchedule) Span(timeout time.Duration) time.Duration {
	delays := time.Duration(r.short)*r.least + time.Duration(r.long)*r.most
	for _, d := range r.backoff {
		delays += d
	}
	attempts := 1 + r.immediate + r.short + len(r.backoff) + r.long
	return delays + delays/jitterShare + time.Duration(attempts)*timeout
}

// jitterShare is the divisor that bounds jitter: a delay is lengthened by up to a fifth.
const jitterShare = 5

// jitter lengthens a delay by an amount derived from a hash of the job, so that replicas agree and deliveries that
// failed together are not retried together.
func jitter(delay time.Duration, j Job) time.Duration {
	const golden = 0x9e3779b97f4a7c15 // Fibonacci hashing multiplier
	hash := (j.Number*golden + uint64(j.DueAt)) * golden >> 32
	return delay + time.Duration(hash%uint64(delay.Milliseconds()/jitterShare+1))*time.Millisecond
}
