package eventlog

import (
	"log/slog"
	"time"

	"holdfast.internal/sqs"
)

// missingTargets warns about queues that keep redelivering messages because their dead-letter queue does not exist.
type missingTargets struct{ reminders[sqs.QueueKey] }

func newMissingTargets(elapsed func() time.Duration, leads func() bool, log *slog.Logger) *missingTargets {
	return &missingTargets{reminders[sqs.QueueKey]{elapsed: elapsed, leads: leads, warn: func(queue sqs.QueueKey) {
		log.Warn("dead-letter queue is missing; its source queue keeps redelivering messages", "account", queue.Account, "queue", queue.Name)
	}}}
}

// notify schedules a warning for each DeadLetterTargetMissing event.
func (s *missingTargets) notify(events []sqs.Event) {
	for _, e := range events {
		if e.Kind == sqs.DeadLetterTargetMissing {
			s.add(e.Queue)
		}
	}
}
