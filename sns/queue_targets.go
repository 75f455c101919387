package sns

// QueueTarget is a queue that a subscription sends to.
type QueueTarget struct {
	Subscription SubscriptionKey
	Queue        QueueARN
	DeadLetters  bool   // true for the RedrivePolicy's dead-letter queue, false for the endpoint
	Rule         string // the ARN of the rule, if the subscription is a rule's target
}

// QueueTargets yields the queues of all confirmed subscriptions in topic order, and then the queues of the rule targets
// that are subject to the queue's policy. It is read-only.
func (s *State) QueueTargets(yield func(QueueTarget) bool) {
	for t := range s.directory.All {
		for sub := range t.receivers.All {
			key := SubscriptionKey{Topic: t.key, ID: sub.id}
			if queue, ok := parseQueueARN(sub.endpoint); ok && !yield(QueueTarget{Subscription: key, Queue: queue}) {
				return
			}
			if queue := sub.extra().redrive; queue != (QueueARN{}) && !yield(QueueTarget{Subscription: key, Queue: queue, DeadLetters: true}) {
				return
			}
		}
	}
	for key, t := range s.Targets(SubscriptionKey{}) {
		if queue, ok := parseQueueARN(t.ARN); ok && t.CheckPolicy && !yield(QueueTarget{Subscription: key, Queue: queue, Rule: t.SourceARN}) {
			return
		}
	}
}
