package sns

import (
	"cmp"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/pure/clustertime"
)

// Moment is the only external context that a command may use while it is applied. It comes from the log entry and the
// replicated settings, so it is the same on every replica.
type Moment struct {
	// Index is the index of the log entry. Commands with the same Index share one budget of MaxSteps. A command with
	// Index 0 gets a budget of its own.
	Index     uint64
	Now       Time
	Rules     Rules
	Version   uint32         // state version in force
	Partition arns.Partition // partition used in topic ARNs
	Outlet    Outlet         // delivers publishes and subscription confirmations to queues

	DeadLetters DeadLetters   // gives redrives access to dead-letter queues
	MaxTopics   int           // topic quota of the account that calls CreateTopic; 0: unlimited
	Quotas      StorageQuotas // nil: no storage quotas
	Excess      usage.Excess  // reports by how much Quotas are exceeded; nil: no quotas
	Owner       target.Owner  // service that owns the internal topics; nil: no internal topics

	Minute   time.Duration // unit of the delays after handler errors
	Failures FailureOutlet // set only for EndInvocation

	// Backpressure means that the cluster has no space for accepted work, so unfinished fan-outs must wait.
	Backpressure bool
}

// Rules are the replicated settings that change what commands do.
type Rules struct {
	DedupWindow time.Duration // FIFO deduplication interval; AWS: 5 min; 0: no deduplication
	FilterLimit int           // filter policies per topic; AWS: 200; 0: no limit
	HTTPPolicy  HTTPPolicy
}

// Outlet is the interface through which State stores published messages and delivers them to queues. Both methods take
// effect in the log entry that is being applied.
type Outlet interface {
	// Store saves the record of a publish (see ParseStored) and returns its body number. The record is not modified
	// afterwards.
	Store(record []byte) (number uint64)
	// Deliver puts a copy into a queue. c is valid only during the call. steps is the cost beyond the one step that
	// every copy is charged. It must not depend on process-local state, such as caches.
	Deliver(c *Copy) (outcome Outcome, steps int)
}

// Copy describes the delivery of one published message to one queue.
type Copy struct {
	Queue        QueueARN
	Topic        TopicKey // topic on whose behalf the copy is sent
	Subscription SubscriptionID
	Protocol     Protocol // for a dead-lettered pending delivery, selects the protocol's text; else 0
	Shape        Shape
	Body         uint64 // body number of the stored record
	Size         int    // message size in bytes, as counted against limits
	GroupID      string // empty: none

	// DeduplicationID is the publish's explicit ID, or else the message's SHA-256 in hex. It is empty for a standard
	// queue, and for a copy that a FIFO queue must not deduplicate.
	DeduplicationID string

	Generation uint32 // generation of the replay that delivers the copy; 0: no replay
	Replayed   bool   // the message was published before the replay began

	Target *target.Target // rule or schedule target to check against the queue's policy; else nil
	Note   string         // failure details of a target's dead letter (see NoteAttributes); else empty
}

// QueueARN identifies the destination queue of a copy. Its region or account may not exist in this cluster.
type QueueARN struct{ Region, Account, Name string }

// Shape is the format in which a copy is delivered.
type Shape uint8

// The shapes of a copy.
const (
	Enveloped  Shape = iota + 1
	Raw              // no envelope; the message's attributes become SQS message attributes
	Confirming       // a subscription confirmation rather than a publish (see QueuedConfirmation)
)

// Outcome is the result of delivering a copy.
type Outcome uint8

// The outcomes of Outlet.Deliver. All except Delivered and Deduplicated are client-side errors, which are not retried
// (SNS developer guide, "Message delivery retries").
const (
	Delivered      Outcome = iota + 1
	QueueGone              // there is no such queue in this cluster
	QueueDenied            // the queue's policy does not let the topic send
	QueueBroken            // the queue is damaged
	Unsuitable             // not a valid SQS message; determined by State, not by the Outlet
	QueueElsewhere         // the queue is in another region or, before AccountsVersion, another account
	Deduplicated           // the FIFO queue already had a message with that deduplication ID
)

// Reasons why a pending delivery fails permanently.
const (
	PermanentFailure Outcome = iota + 16
	RetriesExhausted
	WaitedTooLong
	TooManyJobs
)

// String describes the outcome for metrics and logs.
func (o Outcome) String() string {
	switch o {
	case Delivered:
		return "delivered"
	case QueueGone:
		return "queue does not exist"
	case QueueDenied:
		return "denied by the queue's policy"
	case QueueBroken:
		return "queue is damaged"
	case Unsuitable:
		return "message cannot be delivered raw"
	case QueueElsewhere:
		return "queue is in another region or account"
	case Deduplicated:
		return "deduplicated by the queue"
	case PermanentFailure:
		return "permanent failure"
	case RetriesExhausted:
		return "retries exhausted"
	case WaitedTooLong:
		return "waited too long behind an open circuit breaker"
	case TooManyJobs:
		return "too many pending jobs"
	}
	return cmp.Or(targetOutcomes[o], invocationOutcomes[o], "unknown")
}

// Time is an instant on the cluster's replicated clock.
type Time = clustertime.Time

const never = clustertime.Never
