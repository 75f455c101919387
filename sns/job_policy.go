package sns

import (
	"time"

	"holdfast.internal/internal/pure/target"
)

// JobPolicy is the parsed form of a subscription's effective delivery policy. It is immutable.
type JobPolicy struct {
	Retries     RetrySchedule
	Rate        int    // maximum attempts per second; 0: no limit
	ContentType string // Content-Type header of HTTP notifications

	source policySource
}

// policySource holds all inputs from which the JobPolicy of an HTTP or HTTPS subscription is derived.
type policySource struct {
	subscription, topic string
	fallback            HTTPPolicy
}

var (
	functionPolicy = &JobPolicy{Retries: functionRetries}
	mailPolicy     = &JobPolicy{Retries: mailRetries}
)

// targetPolicies are the retry policies of function targets, indexed by MaximumRetryAttempts. The delays double from
// one second to ten minutes.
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

// Expiry returns when a target's pending delivery reaches MaximumEventAgeInSeconds, after which it must not be
// attempted. The age restarts when a pause ends, so resuming drops nothing. Deliveries of SNS topics never expire.
func (o *Outbox) Expiry(j Job) Time {
	t := o.subscription().target()
	if t == nil {
		return never
	}
	return max(j.CreatedAt, o.resumedAt).Add(time.Duration(t.MaxAgeSeconds) * time.Second)
}

// Policy returns the delivery policy that currently applies to the outbox. known is an earlier result or nil. If its
// inputs are unchanged, it is reused to avoid parsing.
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
