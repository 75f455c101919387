package history

import (
	"cmp"
	"math"
	"time"
)

// Kind is the type of an operation.
type Kind string

// The kinds of operation. Each entry of a batch is recorded as a separate operation with the batch's Call and Return.
const (
	Send    Kind = "send"    // one message sent
	Receive Kind = "receive" // one ReceiveMessage, whatever it returned
	Delete  Kind = "delete"  // one message deleted by handle
	Change  Kind = "change"  // one ChangeMessageVisibility
	Count   Kind = "count"   // reads the three message counts with GetQueueAttributes
	Tag     Kind = "tag"     // sets one tag of a queue with TagQueue
	ReadTag Kind = "readtag" // reads one tag of a queue with ListQueueTags
	Fault   Kind = "fault"   // a fault that the harness injected, lasting from Call to Return
	Stall   Kind = "stall"   // the harness itself stalled for the duration Wait, ending at Call

	Purge       Kind = "purge"       // one PurgeQueue
	StartMove   Kind = "startmove"   // one StartMessageMoveTask with Queue as the source
	CancelMove  Kind = "cancelmove"  // one CancelMessageMoveTask
	CreateQueue Kind = "createqueue" // one CreateQueue, with Body as its VisibilityTimeout
	DeleteQueue Kind = "deletequeue" // one DeleteQueue
	Set         Kind = "set"         // sets VisibilityTimeout to Body with SetQueueAttributes
	Get         Kind = "get"         // reads VisibilityTimeout with GetQueueAttributes
	ListQueues  Kind = "listqueues"  // all pages of ListQueues, with Queue as the prefix
)

// ByClient reports whether operations of this kind are requests made by a client.
func (k Kind) ByClient() bool { return k != Fault && k != Stall && k != Post && k != Invocation }

// Route is a client's strategy for choosing the node to which it sends a request.
type Route string

// The routing strategies.
const (
	Direct   Route = "direct"   // picks any node for each request, whether or not it is ready
	Sticky   Route = "sticky"   // stays with one node until a request to it fails
	Balanced Route = "balancer" // picks a node that a load balancer considers ready
)

// Values of Operation.Error for a batch entry that does not have exactly one result in the response.
const (
	NoResult    = "no result for this entry"
	ManyResults = "several results for this entry"
)

// Values of Operation.Error that reveal the state of a queue.
const (
	NoSuchQueue     = "QueueDoesNotExist"
	QueueExists     = "QueueNameExists"
	PurgeInProgress = "PurgeQueueInProgress"
	OverLimit       = "OverLimit"
)

// Outcome is what is known about whether an operation took effect.
type Outcome string

// The outcomes. A timeout, a connection reset after bytes were sent and every
// 5xx without "x-holdfast-outcome: not-applied" are Info: the operation may take
// effect at any later time, or never.
const (
	OK   Outcome = "ok"   // the operation took effect between Call and Return
	Fail Outcome = "fail" // the operation never took effect
	Info Outcome = "info" // the operation may or may not have taken effect
)

// Never is the Return of an operation whose outcome is Info.
const Never = time.Duration(math.MaxInt64)

// QueueDefault is the value of Operation.Visibility that selects the queue's own VisibilityTimeout.
const QueueDefault = time.Duration(-1)

// Drain is the Phase of the operations that empty the queues at the end of a run, after all faults and sends.
const Drain = "drain"

// Operation is one client request and its response.
type Operation struct {
	ID      int64
	Kind    Kind
	Process int    // number of the client; each client runs one operation at a time
	Queue   string // the queue's name
	Phase   string // "" or Drain
	Node    string // node to which the request was sent; "" if unknown
	Route   Route
	Batch   int // number of entries in the operation's batch; 0 if not batched
	Call    time.Duration
	Return  time.Duration // Never if Outcome is Info
	Outcome Outcome
	Status  int    // HTTP status code; 0 if there was no response
	Error   string // AWS error code, or a description of the transport error
	Index   uint64 // x-holdfast-index header of the response; 0 if absent

	// Request parameters. Each comment starts with the kinds of operation that use the field.
	Body       string        // Send: message body; Tag: tag value
	Delay      time.Duration // Send; QueueDefault if the message had no DelaySeconds
	Handle     string        // Delete, Change: receipt handle
	Visibility time.Duration // Receive, Change: VisibilityTimeout; QueueDefault if not given
	Max        int           // Receive: MaxNumberOfMessages
	Wait       time.Duration // Receive: WaitTimeSeconds
	Attempt    string        // Receive from a FIFO queue: ReceiveRequestAttemptId
	Text       string        // Fault: description of the fault
	Fault      string        // Fault: name of the fault, such as "kill"
	Nodes      []string      // Fault: affected nodes
	Group      string        // Send to a FIFO queue: MessageGroupId
	DedupID    string        // Send to a FIFO queue: MessageDeduplicationId

	// Parameters of operations on topics.
	Topic        string
	Subscription string
	Level        int    // Publish: message attribute on which filter policies match
	Filter       Filter // Subscribe, SetFilter: filter policy

	// Response fields.
	MessageID string     // Send: MessageId
	MD5       string     // Send: MD5OfMessageBody
	Sequence  Sequence   // Send to a FIFO queue: SequenceNumber
	Messages  []Delivery // Receive: messages returned
	Value     string     // ReadTag, Get: value read
	Names     []string   // ListQueues: queue names
	Visible   int        // Count: ApproximateNumberOfMessages
	InFlight  int        // Count: ApproximateNumberOfMessagesNotVisible
	Delayed   int        // Count: ApproximateNumberOfMessagesDelayed
}

// Delivery is one message in the response to a Receive.
type Delivery struct {
	MessageID string `json:"id"`
	Handle    string `json:"rh"`
	Count     int    `json:"rc"` // ApproximateReceiveCount
	Body      string `json:"body"`
	MD5       string `json:"md5"` // MD5OfBody
	SentAt    int64  `json:"sent,omitempty"`
	FirstAt   int64  `json:"first,omitempty"`

	// PublishID is the MessageId in the SNS envelope of a message that was published to a topic. For such a message,
	// Body and Sequence also come from the envelope.
	PublishID string `json:"pid,omitempty"`

	// Set only for messages from FIFO queues.
	Group    string   `json:"g,omitempty"`
	DedupID  string   `json:"dd,omitempty"`
	Sequence Sequence `json:"sn,omitempty"`
}

// Sequence is a SequenceNumber: a decimal number of up to 128 bits, or "" if there is none.
type Sequence string

// Compare returns -1, 0 or 1 as s is below, equal to or above other.
func (s Sequence) Compare(other Sequence) int {
	return cmp.Or(cmp.Compare(len(s), len(other)), cmp.Compare(s, other))
}
