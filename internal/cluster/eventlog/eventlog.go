// Package eventlog logs the events of queues and topics that operators need to know about: missing
// dead-letter queues, expired and purged messages, undelivered publishes, and delivery status.
package eventlog

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Log turns events into log lines. It is safe for concurrent use.
type Log struct {
	missingTargets *missingTargets
	removals       *removalLog
	undelivered    *undelivered
	statuses       *statusLog
	missingBuses   *missingBuses
}

// New returns a Log that ignores events unless leads reports true. This avoids duplicate lines, because every node
// applies the same entries, and applies them again after a restart.
func New(elapsed func() time.Duration, leads func() bool, log *slog.Logger) *Log {
	return &Log{
		newMissingTargets(elapsed, leads, log), newRemovalLog(elapsed, leads, log), newUndelivered(elapsed, leads, log), newStatusLog(leads, log),
		newMissingBuses(elapsed, leads, log),
	}
}

// NotifyQueues records the queue events of applied log entries. It never blocks on log output.
func (l *Log) NotifyQueues(events []sqs.Event) {
	l.missingTargets.notify(events)
	l.removals.notify(events)
}

// NotifyTopics is NotifyQueues for topic events.
func (l *Log) NotifyTopics(events []sns.Event) {
	l.undelivered.notify(events)
	l.statuses.notify(events)
	l.missingBuses.notify(events)
}

// Run writes the pending log lines until ctx is done. It is not a leader worker, because events that a leader has
// collected must be logged even after its term has ended.
func (l *Log) Run(ctx context.Context) {
	var loops sync.WaitGroup
	for _, run := range []func(context.Context){l.missingTargets.run, l.removals.run, l.undelivered.run, l.statuses.run, l.missingBuses.run} {
		loops.Go(func() { run(ctx) })
	}
	loops.Wait()
}
