package eventlog

import (
	"log/slog"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

// undelivered warns about published messages that do not reach a subscription's endpoint.
type undelivered struct{ reminders[sns.Event] }

func newUndelivered(elapsed func() time.Duration, leads func() bool, log *slog.Logger) *undelivered {
	return &undelivered{reminders[sns.Event]{elapsed: elapsed, leads: leads, warn: func(e sns.Event) { logUndelivered(log, e) }}}
}

func logUndelivered(log *slog.Logger, e sns.Event) {
	log = log.With("account", e.Topic.Account)
	if service, name, ok := target.ParseTopicName(e.Topic.Name); ok {
		logUndeliveredTarget(log, e, service, name)
		return
	}
	wholeTopic := e.Subscription == sns.SubscriptionID{}
	if wholeTopic {
		log = log.With("topic", e.Topic.Name)
	} else {
		log = log.With("subscription", string(sns.AppendSubscriptionARN(nil, e.Topic.Name, e.Subscription)))
	}
	switch e.Kind {
	case sns.TextLogged:
		log.Info("messages published to a phone number are not delivered: SMS is not supported")
	case sns.PublishWithheld:
		log.Warn("messages are withheld from a subscription: the EndingPoint of its ReplayPolicy has passed")
	case sns.JobsDropped:
		if wholeTopic {
			log.Warn("pending deliveries were dropped with their topic", "jobs", e.Jobs)
		} else {
			log.Warn("pending deliveries were dropped with their subscription", "jobs", e.Jobs)
		}
	case sns.TopicDamaged:
		log.Error("pending deliveries were lost with a damaged topic", "deliveries", e.Jobs)
	case sns.CopyDeduplicated:
		log.Warn("a subscribed queue dropped published messages as duplicates")
	case sns.ConfirmationFailed:
		log.Warn("a confirmation did not reach its endpoint", "reason", e.Outcome.String())
	case sns.DeliveryRedriven:
		log.Warn("messages were moved to the dead-letter queue of a subscription", "reason", e.Outcome.String())
	case sns.FailureSent:
		logFailureSent(log, e)
	case sns.DeliveryFailed:
		log.Error("messages for a subscription were lost: it has no dead-letter queue that accepts them",
			"reason", e.Outcome.String(), "dead_letter_queue", deadLetterFailure(e))
	case sns.StatusLogged, sns.ReplaySkipped, sns.BusMissing: // statusLog, the replay worker and missingBuses log these
	}
}

func logFailureSent(log *slog.Logger, e sns.Event) {
	if e.DeadLettering != 0 {
		log = log.With("other_destination", e.DeadLettering.String())
	}
	log.Warn("events were sent to the failure destination of a function", "reason", e.Outcome.String())
}

// deadLetterFailure returns the reason why a failed delivery was not moved to a dead-letter queue.
func deadLetterFailure(e sns.Event) string {
	if e.DeadLettering == 0 {
		return "none"
	}
	return e.DeadLettering.String()
}

// notify schedules a warning for each event, except for the kinds that statusLog and missingBuses handle.
func (u *undelivered) notify(events []sns.Event) {
	for _, e := range events {
		if e.Kind != sns.StatusLogged && e.Kind != sns.BusMissing {
			u.add(withoutSchedule(e))
		}
	}
}
