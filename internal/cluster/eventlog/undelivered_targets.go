package eventlog

import (
	"log/slog"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

// withoutSchedule clears the fields that identify a schedule, so that all schedules of a group share one rate-limited
// log line. There can be a million schedules.
func withoutSchedule(e sns.Event) sns.Event {
	if service, _, _ := target.ParseTopicName(e.Topic.Name); service == target.Scheduler {
		e.Subscription, e.SourceARN, e.Jobs = sns.SubscriptionID{}, "", 0
	}
	return e
}

// logUndeliveredTarget is logUndelivered for an event bus or schedule group.
func logUndeliveredTarget(log *slog.Logger, e sns.Event, service, name string) {
	if service == target.Scheduler {
		log = log.With("schedule_group", name)
	} else {
		log = log.With("bus", name)
	}
	if e.SourceARN != "" {
		log = log.With("rule", e.SourceARN)
	}
	if e.Subscription != (sns.SubscriptionID{}) {
		log = log.With("target", e.Subscription.String())
	}
	if e.Jobs > 0 {
		log = log.With("deliveries", e.Jobs)
	}
	switch e.Kind {
	case sns.JobsDropped:
		log.Warn("pending deliveries were dropped with their target")
	case sns.TopicDamaged:
		log.Error("pending deliveries to targets were lost after an internal error")
	case sns.CopyDeduplicated:
		log.Warn("a target's FIFO queue dropped events as duplicates")
	case sns.DeliveryRedriven:
		log.Warn("events were moved to the dead-letter queue of a target", "reason", e.Outcome.String())
	case sns.FailureSent:
		logFailureSent(log, e)
	case sns.DeliveryFailed:
		log.Error("events for a target were lost: it has no dead-letter queue that accepts them",
			"reason", e.Outcome.String(), "dead_letter_queue", deadLetterFailure(e))
	}
}
