package sns

// Event reports a side effect of a command, for observers other than the command's caller.
type Event struct {
	Kind          EventKind
	Topic         TopicKey
	Subscription  SubscriptionID
	Outcome       Outcome         // why the copy did not reach its endpoint
	DeadLettering Outcome         // why a dead-letter queue or a function's failure destination rejected the copy; else 0
	Jobs          int             // number dropped, for JobsDropped, TopicDamaged and BusMissing
	Status        *DeliveryStatus // set for StatusLogged, which uses no other field
	SourceARN     string          // ARN of the rule or schedule, if a delivery to its target failed, was deduplicated or was dropped
}

// EventKind identifies the type of an Event.
type EventKind uint8

const (
	// DeliveryRedriven means that a copy went to the subscription's dead-letter queue instead of its endpoint.
	DeliveryRedriven EventKind = iota + 1
	// DeliveryFailed means that a copy is lost: it reached neither its endpoint nor a dead-letter queue.
	DeliveryFailed
	// TextLogged means that a publish reached an SMS subscription. SMS messages are only logged, not sent.
	TextLogged
	// ConfirmationFailed means that a confirmation did not reach its endpoint or queue.
	ConfirmationFailed
	// StatusLogged reports a delivery to a queue from a topic that has delivery status logging enabled.
	StatusLogged
	// PublishWithheld means that a publish came after the EndingPoint of a subscription's ReplayPolicy.
	PublishWithheld
	// JobsDropped means that pending deliveries were deleted with their subscription or, if Subscription is zero, with
	// their topic.
	JobsDropped
	// CopyDeduplicated means that a subscribed FIFO queue dropped a copy as a duplicate.
	CopyDeduplicated
	// TopicDamaged means that Damage dropped the pending deliveries of a topic. Jobs counts them.
	TopicDamaged
	// ReplaySkipped means that a replay skipped a message whose record no cluster member can read.
	ReplaySkipped
	// BusMissing means that events were dropped because their bus does not exist. Jobs counts them.
	BusMissing
	// FailureSent means that an event went to a failure destination of the function that did not process it.
	FailureSent
)

// sourceARN returns the value for Event.SourceARN, which is empty unless the subscription is a target.
func (s *subscription) sourceARN() string {
	if state := s.target(); state != nil {
		return state.SourceARN
	}
	return ""
}
