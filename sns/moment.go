package sns

import (
	"cmp"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/pure/clustertime"
)

// Moment is all that a command may know of the world while it is applied. It
// comes from the log entry and the replicated settings, so it is the same on
// every replica.
type Moment struct {
	// Index is that of the log entry, whose commands share MaxSteps; 0 stands for an
	// entry of this command alone.
	Index     uint64
	Now       Time
	Rules     Rules
	Version   uint32         // of the state, in force
	Partition arns.Partition // in the ARNs of topics
	Outlet    Outlet         // where publishes go, and confirmations for queues

	DeadLetters DeadLetters   // where redrives take from
	MaxTopics   int           // the quota of the account of a CreateTopic; 0: none
	Quotas      StorageQuotas // nil: none
	Excess      usage.Excess  // of those quotas; nil: none
	Owner       target.Owner  // of internal topics; nil: there are none

	// Backpressure says that the cluster has no space for accepted work, so unfinished fan-outs wait.
	Backpressure bool
}

// Rules are the replicated settings that change what commands do.
type Rules struct {
	DedupWindow time.Duration // of a FIFO deduplication id; AWS: 5 min; 0: nothing is a duplicate
	FilterLimit int           // filter policies per topic; AWS: 200; 0: no limit
	HTTPPolicy  HTTPPolicy
}

// Outlet is what State does with a publish. Both methods take effect in the log
// entry that is being applied.
type Outlet interface {
	// Store keeps the record of a publish (ParseStored reads it) and gives it a
	// number. The record is not changed afterwards.
	Store(record []byte) (number uint64)
	// Deliver puts a copy into a queue. The copy is valid during the call. steps is
	// what it took beside the one step that each copy does; it must not depend on
	// what the process remembers.
	Deliver(c *Copy) (outcome Outcome, steps int)
}

// Copy is one publish on its way to one queue.
type Copy struct {
	Queue        QueueARN
	Topic        TopicKey // on whose behalf it is sent
	Subscription SubscriptionID
	Protocol     Protocol // of the dead letter of a job, whose text it has; else 0
	Shape        Shape
	Body         uint64 // number of the publish's record
	Size         int    // bytes that the publish counts
	GroupID      string // empty: none

	// DeduplicationID is that of the publish: explicit, or the SHA-256 of the
	// message in hex. It is empty for a standard queue, and for a copy that a FIFO queue must
	// not deduplicate.
	DeduplicationID string

	Generation uint32 // of the replay that brings it; 0: none does
	Replayed   bool   // it was published before that replay began

	Target *target.Target // that the queue's policy is asked about; else nil
	Note   string         // of a target's dead letter (NoteAttributes); else empty
}

// QueueARN is where a copy goes. Region and account may be those of no queue
// here.
type QueueARN struct{ Region, Account, Name string }

// Shape says how a copy is handed out.
type Shape uint8

// The shapes of a copy.
const (
	Enveloped  Shape = iota + 1
	Raw              // the message as it is, its attributes as those of the queue's message
	Confirming       // no publish, but a confirmation (QueuedConfirmation)
)

// Outcome says what became of a copy.
type Outcome uint8

// The outcomes of Outlet.Deliver. All but Delivered and Deduplicated are client-side errors,
// which are not tried again (SNS developer guide, "Message delivery retries").
const (
	Delivered      Outcome = iota + 1
	QueueGone              // there is no such queue in this cluster
	QueueDenied            // the queue's policy does not let the topic send
	QueueBroken            // the queue is damaged
	Unsuitable             // the message cannot be one of a queue (State decides this)
	QueueElsewhere         // the queue is of another region or, before AccountsVersion, account
	Deduplicated           // the FIFO queue already had a message with that deduplication ID
)

// Why a job is given up.
const (
	PermanentFailure Outcome = iota + 16
	RetriesExhausted
	WaitedTooLong
	TooManyJobs
)

// String names the outcome, in metrics and logs.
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
	return cmp.Or(targetOutcomes[o], "unknown")
}

// Time is a moment of cluster time.
type Time = clustertime.Time

const never = clustertime.Never
