package sns

import (
	"iter"

	"holdfast.internal/internal/pure/target"
)

// targetVersion is the state version that introduced internal topics.
const targetVersion = 5

// An internal topic is an event bus or schedule group of another service, and its subscriptions are that service's
// targets. It is in neither State.topics nor State.directory, so it is visible only to code that uses anyTopic or
// State.all.

// groupOf returns the bus or group that a key names, or zero for an SNS topic.
func groupOf(key TopicKey) target.Group {
	service, name, ok := target.ParseTopicName(key.Name)
	if !ok {
		return target.Group{}
	}
	return target.Group{Service: service, Account: key.Account, Name: name}
}

func (k TopicKey) isInternal() bool { return groupOf(k) != target.Group{} }

func (t *topic) isInternal() bool { return t.group.Service != "" }

// worksOnTargets reports whether c can act on an internal topic. Other commands treat such a topic as nonexistent.
func worksOnTargets(c Command) bool {
	switch c.(type) { //nolint:gochecksumtype // other commands belong to the SNS API
	case PublishEvents, DeliverToTargets, PutTarget, RemoveTarget, DeleteInternalTopic,
		RetryJob, RetryJobs, DropJob, PauseSubscription, StartRedrive, StartTargetRedrive, StopRedrive, RedriveStep:
		return true
	}
	return false
}

// anyTopic returns the SNS topic or internal topic with this key, or nil.
func (s *State) anyTopic(key TopicKey) *topic {
	if t := s.topics[key]; t != nil {
		return t
	}
	return s.internal[key]
}

// openInternal returns an internal topic, creating it on first use. It returns nil if the owning service has no such
// bus or schedule group.
func (s *State) openInternal(at *Moment, key TopicKey) *topic {
	if t := s.internal[key]; t != nil {
		return t
	}
	if !key.isInternal() || at.Owner == nil || !at.Owner.Exists(groupOf(key)) {
		return nil
	}
	t := newTopic(header{key: key, createdAt: at.Now, settings: attributes(nil).topicSettings()})
	t.jobTable().lastJob = s.lastDeletedJob
	s.insert(t)
	return t
}

// DeleteInternalTopic removes an internal topic with its targets, if it exists.
type DeleteInternalTopic struct{ Topic TopicKey }

// Target implements Command.
func (c DeleteInternalTopic) Target() TopicKey { return c.Topic }

func (c DeleteInternalTopic) apply(s *State, at Moment) (Result, *Error) {
	if t := s.internal[c.Topic]; t != nil {
		s.deleteInternal(t, t.droppedWithTopic(at.Version))
	}
	return Done{}, nil
}

// DeleteInternalTopics removes the internal topics of a deleted account.
func (s *State) DeleteInternalTopics(account string) {
	var found []*topic
	for t := range s.all.From(&topic{header: header{key: TopicKey{Account: account}}}) {
		if t.key.Account != account {
			break
		}
		if t.isInternal() {
			found = append(found, t)
		}
	}
	for _, t := range found {
		s.deleteInternal(t, t.pendingDeliveries())
	}
}

func (s *State) deleteInternal(t *topic, dropped int) {
	s.lastDeletedJob = max(s.lastDeletedJob, t.jobTable().lastJob)
	s.deleteTopic(t, dropped)
}

// InternalTopics returns statistics for those internal topics of a service that have been used, sorted by account and
// name. It is read-only.
func (s *State) InternalTopics(service string) (list []target.Stats) {
	for t := range s.all.All {
		if !t.isInternal() || t.group.Service != service {
			continue
		}
		c := &t.counters
		stats := target.Stats{
			Group: t.group, Targets: t.receivers.Len(), Waiting: len(t.fanOuts),
			Events: c.Published, Unmatched: t.unmatched, Delivered: c.Delivered, Failed: c.Failed, DeadLettered: c.Redriven,
		}
		if t.jobs != nil {
			stats.Pending = t.jobs.count
			stats.Delivered += t.jobs.counters[Lambda].Delivered
		}
		list = append(list, stats)
	}
	return list
}

// Targets yields the targets of all internal topics in key order, starting at from. It is read-only.
func (s *State) Targets(from SubscriptionKey) iter.Seq2[SubscriptionKey, target.Target] {
	return func(yield func(SubscriptionKey, target.Target) bool) {
		for t := range s.all.From(&topic{header: header{key: from.Topic}}) {
			if !t.isInternal() {
				continue
			}
			var first subscription
			if t.key == from.Topic {
				first.id = from.ID
			}
			for sub := range t.directory.From(&first) {
				if !yield(SubscriptionKey{Topic: t.key, ID: sub.id}, sub.target().Target) {
					return
				}
			}
		}
	}
}

// FindTarget returns a target of an internal topic, if its subscription exists. It is read-only.
func (s *State) FindTarget(key SubscriptionKey) (target.Target, bool) {
	if t := s.internal[key.Topic]; t != nil && t.ids[key.ID] != nil {
		return t.ids[key.ID].target().Target, true
	}
	return target.Target{}, false
}

// TargetCount returns the number of targets of an internal topic. It is read-only.
func (s *State) TargetCount(key TopicKey) int {
	if t := s.internal[key]; t != nil {
		return t.receivers.Len()
	}
	return 0
}
