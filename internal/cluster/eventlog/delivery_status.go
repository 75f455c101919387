package eventlog

import (
	"context"
	"log/slog"
	"sync/atomic"

	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/sns"
)

// statusBacklog is how many delivery status lines for queue subscriptions can be buffered before lines are dropped.
const statusBacklog = 16 * sns.MaxSteps

// statusLog logs the delivery status for topics that enable it with their feedback attributes.
type statusLog struct {
	log     *slog.Logger
	leads   func() bool // every node sees the same events, so only the leader logs them
	waiting chan *sns.DeliveryStatus
	skipped atomic.Uint64
}

func newStatusLog(leads func() bool, log *slog.Logger) *statusLog {
	return &statusLog{log: log, leads: leads, waiting: make(chan *sns.DeliveryStatus, statusBacklog)}
}

// notify queues the delivery statuses in events. It drops them rather than block on slow log output.
func (l *statusLog) notify(events []sns.Event) {
	for _, e := range events {
		if e.Kind != sns.StatusLogged || !l.leads() {
			continue
		}
		select {
		case l.waiting <- e.Status:
		default:
			l.skipped.Add(1)
		}
	}
}

func (l *statusLog) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case s := <-l.waiting:
			WriteDeliveryStatus(l.log, s)
		}
		if skipped := l.skipped.Swap(0); skipped > 0 {
			l.log.Warn("delivery status records were dropped because the log output is too slow", "lines", skipped)
		}
	}
}

// WriteDeliveryStatus logs the status of one delivery.
func WriteDeliveryStatus(log *slog.Logger, s *sns.DeliveryStatus) {
	topic, status := s.Subscription.Topic, "FAILURE"
	if s.Succeeded {
		status = "SUCCESS"
	}
	log.Info("delivery status", "status", status, "account", topic.Account,
		"subscription", string(sns.AppendSubscriptionARN(nil, topic.Name, s.Subscription.ID)), "message_id", s.Message.String(),
		"destination", redact.Endpoint(s.Destination), "status_code", s.Status, "provider_response", s.Response, "attempts", s.Attempts,
		"dwell_time_ms", s.EndedAt.Sub(s.PublishedAt).Milliseconds())
}
