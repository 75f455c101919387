package eventlog

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"holdfast.internal/sqs"
)

// removalLog logs the messages removed by retention, purges and queue deletions, at most once a minute per queue and
// cause. Unlike reminders, it drops nothing: each line has the total since the previous line.
type removalLog struct {
	elapsed func() time.Duration
	leads   func() bool // only the leader logs, because all nodes see the same events
	log     *slog.Logger

	mu      sync.Mutex
	pending map[removalKey]removalSum
	logged  map[removalKey]time.Duration // time of the last log line for each key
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

// notify adds the MessagesRemoved events to the pending totals.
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

// due removes and returns the pending totals whose key has not been logged within pause.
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
