package sns

import (
	"encoding/binary"
	"strconv"
)

// Feedback specifies which deliveries of a protocol are logged (SNS developer guide, "Amazon SNS message delivery
// status"). Setting a feedback role ARN enables logging; the role itself is not used.
type Feedback struct {
	failures  bool
	successes uint8 // percentage of successful deliveries to log
}

// feedback returns the logging settings for protocol, which is one of the attribute prefixes in feedbackProtocols.
func (a attributes) feedback(protocol AttributeName) Feedback {
	f := Feedback{failures: a.value(protocol+"FailureFeedbackRoleArn") != ""}
	if a.value(protocol+"SuccessFeedbackRoleArn") != "" {
		f.successes = 100
		if rate, err := strconv.ParseUint(a.value(protocol+"SuccessFeedbackSampleRate"), 10, 8); err == nil {
			f.successes = uint8(rate)
		}
	}
	return f
}

// Logs reports whether a delivery should be logged. Successes are sampled by message ID.
func (f Feedback) Logs(id MessageID, succeeded bool) bool {
	if !succeeded {
		return f.failures
	}
	return binary.BigEndian.Uint32(id[12:])%100 < uint32(f.successes)
}

// DeliveryStatus is an entry for the delivery status log.
type DeliveryStatus struct {
	Message      MessageID
	Subscription SubscriptionKey
	Destination  string // the endpoint, without its password
	Succeeded    bool
	Status       uint16 // HTTP status of the response; 0 if there was no response
	Response     string
	Attempts     uint32
	PublishedAt  Time
	EndedAt      Time
}

// logCopy emits a StatusLogged event for a delivery to a queue, if the topic's feedback settings call for one.
func (s *State) logCopy(t *topic, sub *subscription, stored *Stored, outcome Outcome) {
	if !t.settings.feedback[SQS].Logs(stored.Message.ID, outcome == Delivered) {
		return
	}
	s.addEvent(Event{Kind: StatusLogged, Status: &DeliveryStatus{
		Message: stored.Message.ID, Subscription: SubscriptionKey{Topic: t.key, ID: sub.id}, Destination: sub.endpoint,
		Succeeded: outcome == Delivered, Response: outcome.String(), Attempts: 1, PublishedAt: stored.At, EndedAt: s.now,
	}})
}
