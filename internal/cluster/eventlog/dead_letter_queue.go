package eventlog

import (
	"log/slog"
	"time"

	"holdfast.internal/sqs"
)

// missingTargets warns of queues that hand out messages again which should be in a
// dead-letter queue, because that queue does not exist.
type missingTargets struct{ reminders[sqs.QueueKey] }

func newMissingTargets(elapsed func() time.Duration, leads func() bool, log *slog.Logger) *missingTargets {
	return &missingTargets{reminders[sqs.QueueKey]{elapsed: elapsed, leads: leads, warn: func(queue sqs.QueueKey) {
		log.Warn("dead-letter queue is missing; its source queue keeps redelivering messages", "account", queue.Account, "queue", queue.Name)
	}}}
}

// notify hears what the commands of a batch did.
func (s *missingTargets) notify(events []sqs.Event) {
	for _, e := range events {
		if e.Kind == sqs.DeadLetterTargetMissing {
			s.add(e.Queue)
		}
	}
}
