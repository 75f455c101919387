package courier

import (
	"context"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// maxBlockedAge is the age limit of a subscription's deliveries while its function is denied or throttled. It equals the
// retry schedule of a function that is down.
const maxBlockedAge = 23 * 24 * time.Hour

// maxExpiredReads is how often an expired event is read before its failure destinations are skipped.
const maxExpiredReads = 10

// expiry returns when a pending delivery reaches an age limit, or clustertime.Never, and the verdict with which it
// then ends. c is nil if the endpoint is not a function.
func (c *callee) expiry(o *sns.Outbox, j sns.Job) (sns.Time, sns.Verdict) {
	at := o.Expiry(j)
	if c == nil {
		return at, sns.Overdue
	}
	switch own := functionExpiry(c.Definition, o, j); {
	case c.blocked != 0:
		return min(at, own, max(j.CreatedAt, o.ResumedAt()).Add(maxBlockedAge)), c.blocked
	case own < at:
		return own, sns.Exhausted
	}
	return at, sns.Overdue
}

// functionExpiry is like sns.Outbox.Expiry, for the MaximumEventAgeInSeconds of a function, which may be nil.
func functionExpiry(f *function.Function, o *sns.Outbox, j sns.Job) sns.Time {
	if f == nil || f.EventInvoke == nil || f.EventInvoke.MaxAgeSeconds == nil {
		return clustertime.Never
	}
	return max(j.CreatedAt, o.ResumedAt()).Add(time.Duration(*f.EventInvoke.MaxAgeSeconds) * time.Second)
}

// hasDestinations reports whether c, which may be nil, is a function with a failure destination.
func (c *callee) hasDestinations() bool {
	if c == nil || c.Definition == nil {
		return false
	}
	return c.Definition.DeadLetterARN != "" || c.Definition.EventInvoke != nil && c.Definition.EventInvoke.OnFailure != ""
}

// endExpired sends the events in d.expired to their failure destinations. That takes no slot for attempts, because the
// events may have expired while waiting for one.
func (d *dispatcher) endExpired(ctx context.Context) {
	for _, a := range d.expired {
		d.workers.Go(func() { d.endExpiredEvent(ctx, a) })
	}
	d.expired = nil
}

func (d *dispatcher) endExpiredEvent(ctx context.Context, a *attempt) {
	report := sns.Report{Subscription: a.Subscription, Job: a.Number, Attempt: a.Attempts, Verdict: a.verdict}
	for reads := 1; ; reads++ {
		var err error
		d.ending.Do(a.lane.account, a.callee.Name, func() { err = d.sendExpired(ctx, a, report) })
		if err == nil {
			d.release(report)
			return
		}
		d.warn(a, "err", err)
		if reads == maxExpiredReads || !ctxtime.Sleep(ctx, endRetry) {
			d.reports <- report // a dead-letter queue can take the event without reading it
			return
		}
		d.Machine.View(func(v raftfsm.View) { a.render = v.Render(&a.Call) })
	}
}

// sendExpired returns an error if the event cannot be read.
func (d *dispatcher) sendExpired(ctx context.Context, a *attempt, report sns.Report) error {
	message, err := d.render(a)
	if err == nil && ctx.Err() == nil {
		f := failure{name: a.callee.Name, message: &message, at: d.Now(), condition: eventAgeExceeded, invocations: int(a.HandlerErrors)}
		d.end(ctx, a.failures, &f, report)
	}
	return err
}
