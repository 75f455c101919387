// Package targetfacts defines the data about rule and schedule targets from which package trouble derives findings.
package targetfacts

import (
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

// Group holds the targets of one event bus or schedule group.
type Group struct {
	Topic      sns.TopicKey // internal topic that delivers to the targets
	Targets    []Target
	Incomplete bool // the group has more targets than Targets lists
}

// Target is the target of a rule or schedule.
type Target struct {
	ID                 sns.SubscriptionID
	Name               string // the Id of a rule's target; empty for a schedule
	SourceARN          string // ARN of the rule or schedule
	ARN, DeadLetterARN string

	Idle           bool // the rule or schedule is disabled or completed
	Gone           bool // the destination does not exist
	Denied         bool // the queue's policy does not allow the rule
	DeadLetterGone bool
	// The effect of an explicit Deny on the destination and on the dead-letter queue. Denial stays NotDenied if the
	// queue's policy must allow the rule, which Denied covers.
	Denial, DeadLetterDenial target.Denial

	RoleARN string // the role that the target is bound to, if any
	// Placeholder is the RoleArn of a target that is not bound. It is set only where targetadmin.ExpectsRoles.
	Placeholder string
	// AccessDenial says why the role, or the policy of a function, does not allow deliveries to DeniedARN, and how to
	// allow them. DeniedARN is ARN, or a former function that still has pending deliveries.
	AccessDenial, DeniedARN string
	AccessDenied            bool // there is an AccessDenial, and access is enforced

	Subscribed bool // the target has a subscription; a schedule has one only while needed
	Paused     bool
	Pending    int    // number of pending deliveries
	Failures   uint32 // failed attempts since the last success
}

// InUse reports whether the target has or can get deliveries.
func (t *Target) InUse() bool { return !t.Idle || t.Pending > 0 }
