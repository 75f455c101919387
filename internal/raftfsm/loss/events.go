package loss

import (
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// AddQueueEvents counts the drops among the events of one command.
func (l *Ledger) AddQueueEvents(now sqs.Time, events []sqs.Event) {
	for _, e := range events {
		switch {
		case e.Kind == sqs.MessageLost:
			l.add(now, Key{DamagedBody, e.Queue.Account, e.Queue.Name}, 1, Delivery{})
		case e.Kind == sqs.MessagesRemoved && e.Removal.Cause == sqs.ByRetention:
			l.add(now, Key{Expired, e.Queue.Account, e.Queue.Name}, e.Removal.Count, Delivery{})
		}
	}
}

// AddTopicEvents counts the drops among the events of one command.
func (l *Ledger) AddTopicEvents(now sqs.Time, version uint32, events []sns.Event) {
	for _, e := range events {
		if e.Kind == sns.BusMissing {
			e.Topic.Name = "" // callers choose these names freely, and could fill the ledger with them
		}
		if version < sourceVersion {
			e.SourceARN = ""
		}
		if cause, count := dropsOf(e); count > 0 {
			l.add(now, Key{cause, e.Topic.Account, e.Topic.Name}, uint64(count), Delivery{e.Subscription, e.Outcome, e.DeadLettering, e.SourceARN})
		}
	}
}

func dropsOf(e sns.Event) (cause Cause, count int) {
	switch e.Kind {
	case sns.DeliveryFailed:
		if e.Outcome == sns.HandlerFailed {
			return HandlerFailed, 1
		}
		return Undeliverable, 1
	case sns.TopicDamaged:
		return DamagedTopic, e.Jobs
	case sns.ReplaySkipped:
		return ReplaySkipped, 1
	case sns.CopyDeduplicated:
		return Deduplicated, 1
	case sns.JobsDropped:
		return Unsubscribed, e.Jobs
	case sns.BusMissing:
		return NoSuchBus, e.Jobs
	case sns.TextLogged:
		return SMSNotSent, 1
	case sns.DeliveryRedriven, sns.FailureSent, sns.ConfirmationFailed, sns.StatusLogged, sns.PublishWithheld: // these events drop no message
	}
	return 0, 0
}
