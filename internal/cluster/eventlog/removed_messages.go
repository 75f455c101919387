package eventlog

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"holdfast.internal/sqs"
)

// removalLog logs what retention, purges and deletions take from queues, once a minute at most
// for a queue and a cause. Unlike reminders it drops nothing: the next line has the sum of
// what went meanwhile.
type removalLog struct {
	elapsed func() time.Duration
	leads   func() bool // as of reminders
	log     *slog.Logger

	mu      sync.Mutex
	pending map[removalKey]removalSum
	logged  map[removalKey]time.Duration // when last
}

type removalKey struct {
	queue sqs.QueueKey
	cause sqs.RemovalCause
}

type removalSum struct {
	messages  uint64
	oldestAge time.Duration
}

func newRemovalLog(elapsed func() time.Duration, leads func() bool, log *slog.Logger) *removalLog {
	return &removalLog{
		elapsed: elapsed, leads: leads, log: log,
		pending: map[removalKey]removalSum{}, logged: map[removalKey]time.Duration{},
	}
}

// notify hears what the commands of a batch did.
func (l *removalLog) notify(events []sqs.Event) {
	for _, e := range events {
		if e.Kind == sqs.MessagesRemoved && e.Removal.Count > 0 && l.leads() {
			l.add(removalKey{e.Queue, e.Removal.Cause}, e.Removal)
		}
	}
}

func (l *removalLog) add(key removalKey, r *sqs.Removal) {
	l.mu.Lock()
	defer l.mu.Unlock()
	sum := l.pending[key]
	l.pending[key] = removalSum{sum.messages + r.Count, max(sum.oldestAge, r.OldestAge)}
}

func (l *removalLog) run(ctx context.Context) {
	ticker := time.NewTicker(reminderLook)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			l.write(l.due(0))
			return
		case <-ticker.C:
			l.write(l.due(reminderPause))
		}
	}
}

// due takes the sums whose last line is at least pause ago.
func (l *removalLog) due(pause time.Duration) map[removalKey]removalSum {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.elapsed()
	maps.DeleteFunc(l.logged, func(_ removalKey, at time.Duration) bool { return now-at >= pause })
	sums := map[removalKey]removalSum{}
	for key, sum := range l.pending {
		if _, lately := l.logged[key]; !lately {
			sums[key], l.logged[key] = sum, now
			delete(l.pending, key)
		}
	}
	return sums
}

func (l *removalLog) write(sums map[removalKey]removalSum) {
	for key, sum := range sums {
		facts := []any{
			"account", key.queue.Account, "queue", key.queue.Name,
			"messages", sum.messages, "oldest_age", sum.oldestAge.Truncate(time.Second),
		}
		switch key.cause {
		case sqs.ByRetention:
			l.log.Warn("messages have expired", facts...)
		case sqs.ByPurge:
			l.log.Info("messages were purged", facts...)
		case sqs.ByQueueDeletion:
			l.log.Info("messages were deleted with their queue", facts...)
		}
	}
}
