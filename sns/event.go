package sns

// Event is what a command means for anyone else than its caller.
type Event struct {
	Kind          EventKind
	Topic         TopicKey
	Subscription  SubscriptionID
	Outcome       Outcome         // why the copy did not reach its endpoint
	DeadLettering Outcome         // of DeliveryFailed: why the dead-letter queue did not take the copy; 0 without one
	Jobs          int             // of JobsDropped, TopicDamaged and BusMissing
	Status        *DeliveryStatus // of StatusLogged, which has nothing else
	SourceARN     string          // of the rule or schedule, if a delivery to a target failed, was deduplicated or was dropped with it
}

// EventKind says what happened.
type EventKind uint8

const (
	// DeliveryRedriven says that a copy went to the subscription's dead-letter
	// queue in place of its endpoint.
	DeliveryRedriven EventKind = iota + 1
	// DeliveryFailed says that a copy is lost: it reached neither its endpoint nor a
	// dead-letter queue.
	DeliveryFailed
	// TextLogged says that a publish reached a subscription of sms, for which there
	// is nothing but the log.
	TextLogged
	// ConfirmationFailed says that a confirmation did not reach its endpoint or queue.
	ConfirmationFailed
	// StatusLogged tells of a delivery to a queue whose topic asks for a line in the log.
	StatusLogged
	// PublishWithheld says that a publish came after the EndingPoint of a subscription's
	// ReplayPolicy.
	PublishWithheld
	// JobsDropped says that pending deliveries went with their subscription or, if none is
	// named, their topic.
	JobsDropped
	// CopyDeduplicated says that the FIFO queue of a subscription dropped a copy as a duplicate.
	CopyDeduplicated
	// TopicDamaged says that Damage dropped the pending deliveries of a topic. Jobs counts them.
	TopicDamaged
	// ReplaySkipped says that a replay skipped a message whose record no member can read.
	ReplaySkipped
	// BusMissing says that events were dropped because their bus does not exist. Jobs counts them.
	BusMissing
)

// sourceARN is Event.SourceARN. It is empty unless the subscription is a target.
func (s *subscription) sourceARN() string {
	if state := s.target(); state != nil {
		return state.SourceARN
	}
	return ""
}
