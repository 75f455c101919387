package sns

import "holdfast.internal/internal/pure/target"

// Reasons why a delivery to a target fails, in addition to the outcomes in moment.go. The numeric values are persisted.
const (
	destinationGone Outcome = iota + 32
	destinationDamaged
	invalidInput
	bodyTooLarge
	secondHop
	patternUndecided
	tooLargeForTopic
	notAcceptable // replaces the outcome Unsuitable for targets
	functionGone
	functionDenied
	eventTooOld
	topicDenied
	roleDenied
)

var targetOutcomes = map[Outcome]string{
	destinationGone:    "topic or event bus does not exist",
	destinationDamaged: "topic is damaged",
	invalidInput:       "event could not be matched or transformed",
	bodyTooLarge:       "message is too large",
	secondHop:          "event already came from another event bus",
	patternUndecided:   "matching the event against the rule's pattern exceeds the step limit",
	tooLargeForTopic:   "message is too large for the topic",
	notAcceptable: "target cannot accept the message: it is empty or has invalid characters, " +
		"or a FIFO queue lacks MessageGroupId or ContentBasedDeduplication",
	functionGone:   "function does not exist",
	functionDenied: "function denied the request",
	eventTooOld:    "maximum event age exceeded",
	topicDenied:    "denied by the topic's policy",
	roleDenied:     "denied because the target's role does not exist, does not trust the service, or lacks permission",
}

// errorCode returns EventBridge's ERROR_CODE for a delivery to a target that failed with this outcome.
func (o Outcome) errorCode() string {
	switch o {
	case QueueGone, QueueElsewhere, destinationGone, functionGone:
		return "NO_RESOURCE"
	case QueueDenied, topicDenied, functionDenied, roleDenied, invocationDenied:
		return "NO_PERMISSIONS"
	case invalidInput:
		return "INVALID_JSON"
	case bodyTooLarge, secondHop, patternUndecided, tooLargeForTopic, notAcceptable:
		return "INVALID_PARAMETER"
	}
	return "ERROR_FROM_TARGET"
}

// hasNoPayload reports whether a delivery failed before the target's body was built, in which case the dead letter
// contains the original event.
func (o Outcome) hasNoPayload() bool {
	return o == invalidInput || o == bodyTooLarge || o == patternUndecided
}

// forTarget maps a general outcome to its target-specific equivalent. status is the HTTP status of the function's last
// response. A permanent failure with status 0 means that the function is not configured.
func (o Outcome) forTarget(status uint16) Outcome {
	const unauthorized, forbidden, notFound = 401, 403, 404
	switch {
	case o == Unsuitable:
		return notAcceptable
	case o == WaitedTooLong:
		return eventTooOld
	case o == PermanentFailure && (status == 0 || status == notFound):
		return functionGone
	case o == PermanentFailure && (status == unauthorized || status == forbidden):
		return functionDenied
	}
	return o
}

// failTarget permanently fails a target's pending delivery (see failDelivery).
func (s *State) failTarget(at *Moment, t *topic, sub *subscription, j Job, why Outcome) (steps int) {
	return s.failDelivery(at, t, sub, j, why, false)
}

// failDelivery handles every failed delivery to a target, pending or not: the message is dead-lettered or lost. j must
// not be in an outbox, and j.Body may be 0 if there is no dead-letter queue. A redriven message returns to that queue
// regardless of the queue's policy. The result is the steps spent by Outlet.Deliver.
func (s *State) failDelivery(at *Moment, t *topic, sub *subscription, j Job, why Outcome, redriven bool) (steps int) {
	why = why.forTarget(j.Status)
	event := Event{Kind: DeliveryFailed, Topic: t.key, Subscription: sub.id, Outcome: why, SourceARN: sub.target().SourceARN}
	result := target.Result{Status: target.Lost, Cause: uint8(why), Former: j.Number != 0 && sub.callsFormerFunction()}
	t.counters.Failed++
	if queue := sub.more.redrive; queue.Name != "" {
		c := Copy{Queue: queue, Topic: t.key, Subscription: sub.id, Shape: Raw, Body: j.Body, Size: int(j.size), Note: noteOf(t, sub, j, why)}
		if !redriven {
			c.Target = &sub.target().Target
		}
		var outcome Outcome
		outcome, steps = at.Outlet.Deliver(&c)
		if outcome == Delivered {
			t.counters.Redriven++
			event.Kind, result.Status = DeliveryRedriven, target.DeadLettered
			s.keepForRedrive(t, sub)
		} else {
			t.counters.RedriveFailed++
			event.DeadLettering = outcome
		}
	}
	s.addEvent(event)
	at.Owner.Finished(t.ref(sub), result)
	return steps
}

// keepForRedrive marks a transient target as having dead letters, so that it is kept for a later redrive.
func (s *State) keepForRedrive(t *topic, sub *subscription) {
	if state := *sub.target(); state.transient && !state.deadLettered {
		state.deadLettered = true
		s.keepTarget(t, sub)
		s.updateTarget(t, sub, state)
	}
}
