package raftfsm

import (
	"sync"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
)

// receivers caches each topic's number of confirmed subscriptions and targets, so that FanOut needs no lock. Topics
// with fewer than two are omitted.
type receivers struct{ counts sync.Map } // sns.TopicKey to int

// follow updates the count of the topic that a successful command affected.
func (r *receivers) follow(topics *sns.State, c sns.Command, result Result) {
	switch c.(type) { //nolint:gochecksumtype // other commands change no count
	case sns.Subscribe, sns.Unsubscribe, sns.UnsubscribeByLink, sns.DeleteTopic, sns.PutTarget, sns.RemoveTarget, sns.DeleteInternalTopic:
		r.note(topics, c.Target())
	case sns.ConfirmSubscription:
		r.note(topics, result.(sns.ConfirmSubscriptionResult).Topic)
	}
}

func (r *receivers) note(topics *sns.State, topic sns.TopicKey) {
	if n := topics.Receivers(topic) + topics.TargetCount(topic); n > 1 {
		r.counts.Store(topic, n)
	} else {
		r.counts.Delete(topic)
	}
}

// restart rebuilds all counts after the state is replaced.
func (r *receivers) restart(topics *sns.State) {
	r.counts.Clear()
	for _, t := range topics.Census() {
		if t.Confirmed > 1 {
			r.counts.Store(t.Topic, t.Confirmed)
		}
	}
	for _, bus := range topics.InternalTopics(target.Events) {
		r.note(topics, sns.TopicKey{Account: bus.Account, Name: target.TopicName(bus.Service, bus.Name)})
	}
}

// FanOut estimates how many of a log entry's publish steps (sns.MaxSteps) an encoded command will use: one per message
// and subscription, and 0 unless it is a publish or replay. Subscriptions may change before the command is applied. It
// takes no lock.
func (m *Machine) FanOut(command []byte) int {
	f := fields.Walk{Data: command, Reading: true}
	skipGuard(&f)
	number := f.Byte(0)
	if number == kindConfirmed {
		return m.FanOut(skipConditions(f.Data))
	}
	if number == kindReplayStep {
		return sns.MaxReplayStep
	}
	if number != kindPublishBatch && number != kindPublishEvents {
		return 0
	}
	topic := topicKeyFields(&f, sns.TopicKey{})
	messages := f.Count(0, maxBatchEntries)
	if n, ok := m.receivers.counts.Load(topic); ok {
		return messages * n.(int)
	}
	return messages
}
