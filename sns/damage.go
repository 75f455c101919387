package sns

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
)

// Damage marks a topic as damaged after one of its commands panicked. A damaged topic can only be inspected and
// deleted. Its data may be inconsistent, so Damage rebuilds its lists from its subscriptions, and discards its archive,
// pending deliveries and unfinished fan-outs. This is the only state change that visits every subscription at once. An
// internal topic is not marked, because its owner could not delete it, and returns to service immediately.
func (s *State) Damage(key TopicKey) {
	t := s.anyTopic(key)
	if t == nil {
		return
	}
	s.dropFanOuts(t)
	s.dropArchive(t)
	s.schedule.Remove(t)
	s.dropHoldings(t)
	known := slices.SortedFunc(maps.Values(t.ids), func(a, b *subscription) int { return bytes.Compare(a.id[:], b.id[:]) })
	whole := newTopic(t.header)
	var paused []SubscriptionID
	if t.isInternal() {
		whole.jobTable().lastJob = t.jobTable().lastJob
		for o := range t.jobs.outboxes.All {
			if o.paused {
				paused = append(paused, o.id)
			}
		}
	}
	s.damageJobs(t, whole)
	s.clearUsage(t)
	for _, sub := range known {
		_, placed := whole.directory.Find(sub)
		_, numbered := whole.receivers.Find(sub)
		expiring := sub.more != nil && sub.more.expires != 0
		if placed || sub.pending() && !expiring || !sub.pending() && (numbered || sub.number > t.lastNumber) {
			s.forgetTokens(sub)
			continue
		}
		s.add(whole, sub)
	}
	for _, id := range paused {
		if whole.ids[id] != nil {
			whole.openOutbox(id).paused = true
		}
	}
	whole.damaged = !t.isInternal()
	s.insert(whole)
	s.reschedule(whole)
}

// Recover calls Damage, and also notifies the owner of an internal topic of the targets that lost their pending
// deliveries. It returns the result of DamageEvents.
func (s *State) Recover(at Moment, key TopicKey) []Event {
	events := s.DamageEvents(key)
	s.Damage(key)
	s.working = TopicKey{}
	if t := s.internal[key]; t != nil {
		for _, sub := range slices.Collect(t.directory.All) {
			s.drainTarget(&at, t, sub.id)
		}
	}
	return events
}

// DamageEvents returns the event for the deliveries that Damage would drop, if there are any.
func (s *State) DamageEvents(key TopicKey) []Event {
	if t := s.anyTopic(key); t != nil && t.queuedDeliveries() > 0 {
		return []Event{{Kind: TopicDamaged, Topic: key, Jobs: t.queuedDeliveries()}}
	}
	return nil
}

// Concerned returns the topic that a command changes or reads. For ConfirmSubscription, that is the token's topic, or
// zero if the token is unknown. After a panic, it is the topic that ReportAttempts was processing, or the destination
// of the nested publish that a delivery to a target was making.
func (s *State) Concerned(c Command) TopicKey {
	if confirm, ok := c.(ConfirmSubscription); ok {
		return s.tokens[confirm.Token].topic
	}
	switch c.(type) { //nolint:gochecksumtype // other commands publish nothing nested
	case ReportAttempts, EndInvocation:
		return s.working
	case PublishEvents, DeliverToTargets, RedriveStep:
		return cmp.Or(s.working, c.Target())
	}
	return c.Target()
}

// Working returns the topic that Tick was processing when it panicked, or false if there was none.
func (s *State) Working() (TopicKey, bool) { return s.working, s.working != TopicKey{} }
