// Package targetfacts is what package trouble examines of the targets of rules and schedules.
package targetfacts

import (
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

// Group has the targets of an event bus or schedule group.
type Group struct {
	Topic      sns.TopicKey // the internal topic that delivers to them
	Targets    []Target
	Incomplete bool // there are more
}

// Target is the target of a rule or schedule.
type Target struct {
	ID                 sns.SubscriptionID
	SourceARN          string // of the rule or schedule
	ARN, DeadLetterARN string

	Idle           bool // the rule or schedule is disabled or completed
	Gone           bool // the destination does not exist
	Denied         bool // the queue's policy does not allow the rule
	DeadLetterGone bool
	// These are the effects of an explicit Deny. Denial is NotDenied if the queue must allow the rule.
	Denial, DeadLetterDenial target.Denial

	Subscribed bool // it has a subscription, which a schedule does only while it needs one
	Paused     bool
	Pending    int    // deliveries
	Failures   uint32 // failed attempts since the last success
}
