package courier

import (
	"sync/atomic"
	"time"

	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/schedule"
	"holdfast.internal/sns"
)

const (
	// maxLaneTaken limits lane.taken, and with it the jobs that a scan of an outbox must skip and the attempts per
	// subscription that a failover repeats.
	maxLaneTaken = 4 * maxEndpointRunning

	// laneLinger is how long a lane, with its rate limit and circuit breaker, is kept after its last job.
	laneLinger = time.Minute

	// overdueEvery is the minimum interval at which a lane's timer checks for overdue jobs.
	overdueEvery = 100 * time.Millisecond
)

// lane is the delivery worker's state for one subscription's pending deliveries (its outbox).
type lane struct {
	schedule.Slot // entry in dispatcher.timers: when to check the outbox again
	breaker
	key          sns.SubscriptionKey
	account      string // the subscriber, against whose share the attempts count
	address      string // the subscription's address when the lane was bound to endpoint
	endpoint     *endpoint
	callee       *callee       // nil unless the endpoint is a function
	timeout      time.Duration // timeout of one attempt
	policy       *sns.JobPolicy
	throttle     throttle
	running      int             // attempts in progress
	taken        map[uint64]bool // jobs that are running or whose report is not yet applied; true if overdue
	waiting      *waiting        // where the lane is queued; nil if it is not queued
	waitingSince sns.Time        // since when the lane is queued with no attempt running; otherwise 0
	waits        waits
	createdAt    sns.Time
	blockedAt    sns.Time     // when the function was last found denied or throttled
	usedAt       sns.Time     // when a job was last released
	warnedAt     atomic.Int64 // cluster time of the last warning; the only field that attempt goroutines use
}

// held reports whether the lane's circuit breaker blocks a new attempt. An open breaker allows one attempt at a time.
func (l *lane) held(now sns.Time) bool { return l.running > 0 && l.open(now) }

// noteWait records how long a failing lane was queued. It is called when the lane starts an attempt.
func (l *lane) noteWait(now sns.Time, o *sns.Outbox) {
	if l.waitingSince != 0 && l.failing() {
		for oldest := range o.ByAge {
			l.waits.forget(max(oldest.CreatedAt, l.first))
			break
		}
		l.waits.add(now, now.Sub(l.waitingSince), l.policy.Retries.Span(l.timeout))
	}
}

// next returns the next job to attempt and its earliest start, or clustertime.Never if there is none. The outbox o is
// nil if the subscription was deleted.
func (l *lane) next(v *view, o *sns.Outbox) (number uint64, at sns.Time) {
	if o == nil || o.Paused() || len(l.taken) >= maxLaneTaken {
		return 0, clustertime.Never
	}
	l.policy = o.Policy(l.policy, v.fallback)
	for number, due := range o.ByDue {
		if _, taken := l.taken[number]; !taken {
			return number, max(due, l.throttle.next(v.now, l.policy.Rate))
		}
	}
	return 0, clustertime.Never
}

// expiry returns when the oldest job that is not taken reaches its age limit, or clustertime.Never if none will.
func (l *lane) expiry(o *sns.Outbox) sns.Time {
	for j := range o.ByAge {
		at, _ := l.callee.expiry(o, j)
		if _, taken := l.taken[j.Number]; !taken || at == clustertime.Never {
			return at
		}
	}
	return clustertime.Never
}

// overdue returns up to limit jobs that have waited too long, and when to check again.
//
// A job with an age limit is overdue at that limit. Any other job is overdue once the lane's circuit breaker has
// blocked it for as long as its retry schedule would have lasted. Time in which the subscription was healthy, paused,
// denied or waiting for a shared limit does not count. Nor does time before this term, for which the waits are unknown.
func (l *lane) overdue(v *view, o *sns.Outbox, limit int) (jobs []sns.Job, again sns.Time) {
	again = v.now.Add(overdueEvery)
	since, span := max(l.first, l.createdAt, l.blockedAt, o.ResumedAt()), l.policy.Retries.Span(l.timeout)
	for j := range o.ByAge {
		deadline, _ := l.callee.expiry(o, j)
		if deadline == clustertime.Never {
			start := max(j.CreatedAt, since)
			deadline = start.WindowEnd(span + l.waits.since(start))
		}
		if deadline > v.now || len(jobs) >= min(limit, maxLaneTaken-len(l.taken)) {
			return jobs, max(deadline, again)
		}
		if _, taken := l.taken[j.Number]; !taken {
			jobs = append(jobs, j)
		}
	}
	return jobs, again
}
