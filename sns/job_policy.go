package sns

import (
	"time"

	"holdfast.internal/internal/pure/target"
)

// JobPolicy is what the effective delivery policy of a subscription means. It never changes.
type JobPolicy struct {
	Retries     RetrySchedule
	Rate        int    // most attempts a second; 0: no limit
	ContentType string // of notifications over HTTP

	source policySource
}

// policySource is all that a JobPolicy of http or https follows from.
type policySource struct {
	subscription, topic string
	fallback            HTTPPolicy
}

var (
	functionPolicy = &JobPolicy{Retries: functionRetries}
	mailPolicy     = &JobPolicy{Retries: mailRetries}
)

// targetPolicies are those of function targets, by MaximumRetryAttempts: the delays double from
// a second to ten minutes.
var targetPolicies = func() (policies [target.MaxRetries + 1]JobPolicy) {
	const doublings = 10
	longest := RetrySchedule{least: time.Second, most: 10 * time.Minute}.withBackoff(doublings+1, "exponential")
	for retries := range policies {
		r := longest
		r.backoff, r.long = r.backoff[:min(retries, doublings)], max(0, retries-doublings)
		policies[retries].Retries = r
	}
	return policies
}()

// Expiry is when a job of a target reaches its MaximumEventAgeInSeconds, after which it must not
// be attempted. The age starts again at the end of a pause, so that resuming drops nothing.
// Other jobs never expire.
func (o *Outbox) Expiry(j Job) Time {
	t := o.subscription().target()
	if t == nil {
		return never
	}
	return max(j.CreatedAt, o.resumedAt).Add(time.Duration(t.MaxAgeSeconds) * time.Second)
}

// Policy returns what holds for the jobs now. known is an earlier result, or nil: it saves
// the parsing while nothing has changed.
func (o *Outbox) Policy(known *JobPolicy, fallback HTTPPolicy) *JobPolicy {
	sub := o.subscription()
	switch {
	case sub.target() != nil:
		return &targetPolicies[min(int(sub.target().MaxRetries), target.MaxRetries)]
	case sub.protocol == Lambda:
		return functionPolicy
	case sub.protocol.mailed():
		return mailPolicy
	}
	source := policySource{sub.value(DeliveryPolicy), o.topic.attributes.value(DeliveryPolicy), fallback}
	if known != nil && known.source == source {
		return known
	}
	effective, _ := parseMembers(effectiveSubscriptionDeliveryPolicy(source.subscription, source.topic, fallback))
	throttle, _ := parseMembers(effective.value("throttlePolicy"))
	request, _ := parseMembers(effective.value("requestPolicy"))
	p := &JobPolicy{Retries: parseRetrySchedule(effective.value("healthyRetryPolicy")), source: source}
	p.Rate, _ = throttle.number("maxReceivesPerSecond", 0)
	p.ContentType, _ = plain(request.value("headerContentType"))
	return p
}
