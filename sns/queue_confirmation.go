package sns

import "holdfast.internal/internal/pure/arns"

// AccountsVersion is the first state version in which topics can deliver to queues of other accounts.
const AccountsVersion = 3

// needsConsent reports whether a new subscription is for a queue that the subscriber does not own. A consumer of that
// queue must confirm it (SNS developer guide, "Sending Amazon SNS messages to an Amazon SQS queue in a different
// account").
func (s *subscription) needsConsent(at *Moment) bool {
	if s.protocol != SQS || at.Version < AccountsVersion {
		return false
	}
	queue, _ := parseQueueARN(s.endpoint)
	return queue.Account != s.owner
}

// A confirmation is stored in the same record format as a publish. These message attributes hold its extra fields.
const (
	tokenAttribute = "Token"
	typeAttribute  = "Type"
)

// confirmInQueue puts a confirmation message into the subscribed queue, in the current log entry. If the queue rejects
// the message, it is dropped: the subscriber chooses the dead-letter queue, and must not obtain the token.
func (s *State) confirmInQueue(at *Moment, t *topic, sub *subscription, kind JobKind) {
	queue, _ := parseQueueARN(sub.endpoint)
	call := Call{
		Job:          Job{Kind: kind, Number: at.Index, CreatedAt: s.now},
		Subscription: SubscriptionKey{Topic: t.key, ID: sub.id}, signatureVersion: max(1, t.settings.version),
	}
	stored := call.ConfirmationIn(arns.Scope{Partition: at.Partition, Region: queue.Region})
	m := &stored.Message
	m.Attributes = []MessageAttribute{
		{Name: tokenAttribute, Value: []byte(sub.newestToken().token.String())}, {Name: typeAttribute, Value: []byte{byte(kind)}},
	}
	if IsFIFO(queue.Name) {
		m.GroupID, m.DeduplicationID = m.ID.String(), m.ID.String() // own group, so it blocks no other message if left unread
	}
	outcome, _ := at.Outlet.Deliver(&Copy{
		Queue: queue, Topic: t.key, Subscription: sub.id, Shape: Confirming, Size: len(m.Text),
		Body: at.Outlet.Store(appendStored(nil, &stored, AppendMessage(nil, m))), GroupID: m.GroupID, DeduplicationID: m.DeduplicationID,
	})
	if outcome != Delivered {
		s.addEvent(Event{Kind: ConfirmationFailed, Topic: t.key, Subscription: sub.id, Outcome: outcome})
	}
}

// QueuedConfirmation rebuilds a Call from the record of a Confirming copy. The Call's Content is the message body.
func QueuedConfirmation(s *Stored) *Call {
	c := &Call{Job: Job{Shape: Enveloped}, Protocol: SQS}
	for _, a := range s.Message.Attributes {
		switch a.Name {
		case tokenAttribute:
			c.token = ParseToken(string(a.Value))
		case typeAttribute:
			c.Kind = JobKind(a.Value[0])
		}
	}
	return c
}
