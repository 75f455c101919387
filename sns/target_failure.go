package sns

import "holdfast.internal/internal/target"

// Why a delivery to a target fails, apart from the outcomes of queues and pending deliveries.
const (
	destinationGone    Outcome = iota + 32 // the topic or bus does not exist
	destinationDamaged                     // the topic is damaged
	invalidInput                           // the event could not be matched or transformed
	bodyTooLarge
	secondHop // the event came from another bus
)

// failTarget ends every failed delivery to a target, pending or not: it goes to the dead-letter queue
// or is lost. j is in no outbox, and j.Body is 0 without such a queue. It returns the steps of Outlet.Deliver.
func (s *State) failTarget(at *Moment, t *topic, sub *subscription, j Job, why Outcome) (steps int) {
	event := Event{Kind: DeliveryFailed, Topic: t.key, Subscription: sub.id, Outcome: why}
	result := target.Result{Status: target.Lost, Cause: uint8(why)}
	t.counters.Failed++
	if queue := sub.more.redrive; queue.Name != "" {
		var outcome Outcome
		outcome, steps = at.Outlet.Deliver(&Copy{
			Queue: queue, Topic: t.key, Subscription: sub.id, Protocol: Lambda, Shape: Raw, Body: j.Body, Size: int(j.size), Target: &sub.target().Target,
		})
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

// keepForRedrive keeps a transient target that has a dead letter.
func (s *State) keepForRedrive(t *topic, sub *subscription) {
	if state := *sub.target(); state.transient && !state.deadLettered {
		state.deadLettered = true
		s.keepTarget(t, sub)
		s.updateTarget(t, sub, state)
	}
}
