package courier

import (
	"sync/atomic"
	"time"

	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/schedule"
	"holdfast.internal/sns"
)

const (
	// maxLaneTaken bounds lane.taken: the jobs that a look at an outbox passes over, and the
	// attempts of one subscription that a failover repeats.
	maxLaneTaken = 4 * maxEndpointRunning

	// laneLinger is how long a lane outlives its last job, with its throttle and its breaker.
	laneLinger = time.Minute

	// overdueEvery is how often at most the timer of a lane looks for overdue jobs.
	overdueEvery = 100 * time.Millisecond
)

// lane is the courier's side of the outbox of one subscription.
type lane struct {
	schedule.Slot // when to look at the outbox again
	breaker
	key          sns.SubscriptionKey
	address      string // of the subscription, when it was given its endpoint
	endpoint     *endpoint
	timeout      time.Duration // of an attempt
	policy       *sns.JobPolicy
	throttle     throttle
	running      int                 // attempts
	taken        map[uint64]struct{} // jobs that run, or whose report is not applied yet
	line         *line               // in which it waits for its turn; nil if it does not
	waitingSince sns.Time            // in line with no attempt running; 0 if it is not
	waits        waits
	createdAt    sns.Time
	usedAt       sns.Time     // when a job was last released
	warnedAt     atomic.Int64 // cluster time; the only field that attempts use
}

// held reports whether the lane's own breaker keeps it from beginning an attempt.
func (l *lane) held(now sns.Time) bool { return l.running > 0 && l.open(now) }

// noteWait records the time for which the lane has stood in line, now that its turn has come.
func (l *lane) noteWait(now sns.Time, o *sns.Outbox) {
	if l.waitingSince != 0 && l.failing() {
		for oldest := range o.ByAge {
			l.waits.forget(max(oldest.CreatedAt, l.first))
			break
		}
		l.waits.add(now, now.Sub(l.waitingSince), l.policy.Retries.Span(l.timeout))
	}
}

// next returns the job to attempt next and from when; Never if there is none. The outbox
// is nil once the subscription is gone.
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

// expiry is when the oldest job that is not taken reaches its age limit; Never if none will.
func (l *lane) expiry(o *sns.Outbox) sns.Time {
	for j := range o.ByAge {
		at := o.Expiry(j)
		if _, taken := l.taken[j.Number]; !taken || at == clustertime.Never {
			return at
		}
	}
	return clustertime.Never
}

// overdue returns up to limit jobs that have waited too long, and when to ask again.
//
// A job with an age limit is overdue at that limit. Any other is overdue when the lane's own
// breaker has held it back for as long as its schedule would have lasted. Time in which the
// subscription was healthy, paused or waiting for a shared limit does not count. Nor does the
// time before this leadership, whose waits are unknown.
func (l *lane) overdue(v *view, o *sns.Outbox, limit int) (jobs []sns.Job, again sns.Time) {
	again = v.now.Add(overdueEvery)
	since, span := max(l.first, l.createdAt, o.ResumedAt()), l.policy.Retries.Span(l.timeout)
	for j := range o.ByAge {
		deadline := o.Expiry(j)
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
