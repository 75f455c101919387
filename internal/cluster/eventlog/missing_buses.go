package eventlog

import (
	"log/slog"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

// missingBuses warns about events sent to a bus that does not exist. Clients can send any number of names, so all buses
// share one log line per minute, which names the most recent bus.
type missingBuses struct {
	reminders[struct{}]
	latest atomic.Pointer[sns.TopicKey]
}

func newMissingBuses(elapsed func() time.Duration, leads func() bool, log *slog.Logger) *missingBuses {
	m := &missingBuses{}
	m.reminders = reminders[struct{}]{elapsed: elapsed, leads: leads, warn: func(struct{}) {
		topic := m.latest.Load()
		_, bus, _ := target.ParseTopicName(topic.Name)
		log.Warn("events were dropped: their event bus does not exist", "account", topic.Account, "bus", bus)
	}}
	return m
}

func (m *missingBuses) notify(events []sns.Event) {
	for i := range events {
		if events[i].Kind == sns.BusMissing {
			m.latest.Store(new(events[i].Topic))
			m.add(struct{}{})
		}
	}
}
